import java.util.*;
import java.util.concurrent.*;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.springframework.kafka.core.DefaultKafkaConsumerFactory;
import org.springframework.kafka.listener.*;
import org.springframework.util.backoff.*;

/** A listener container, stopped the way an application context stops it. */
class SpringApp {
    static void run() {
        var p = new ContainerProperties(Lab.topics().toArray(String[]::new));
        p.setPollTimeout(Lab.number("lab.poll-timeout", 0));
        p.setAckMode(ContainerProperties.AckMode.valueOf(
                Lab.config.getOrDefault("ack-mode", p.getAckMode().name()).toUpperCase(Locale.ROOT)));
        p.setAckTime(Lab.number("ack-time", p.getAckTime()));
        p.setAckCount((int) Lab.number("ack-count", p.getAckCount()));
        p.setIdleBetweenPolls(Lab.number("idle-between-polls", 0));
        p.setStopImmediate(Boolean.parseBoolean(Lab.config.get("immediate-stop")));
        p.setMessageListener((AcknowledgingMessageListener<String, String>) (r, ack) -> {
            Lab.process(Thread.currentThread().getName().contains("-0-C-"), r.topic(), r.partition(), r.offset());
            if (ack != null) {
                ack.acknowledge();
            }
        });
        var factory = new DefaultKafkaConsumerFactory<>(
                new HashMap<String, Object>(Lab.config), new StringDeserializer(), new StringDeserializer());
        var container = new ConcurrentMessageListenerContainer<>(factory, p);
        container.setConcurrency((int) Lab.number("concurrency", 1));
        container.setCommonErrorHandler(new DefaultErrorHandler(backOff()));
        Lab.close = () -> {
            var stopped = new CompletableFuture<Void>();
            container.stop(() -> stopped.complete(null));
            stopped.completeOnTimeout(null, Lab.number("shutdown-timeout", 30_000), TimeUnit.MILLISECONDS).join();
        };
        container.start();
    }

    static BackOff backOff() {
        long first = Lab.number("back-off", 0), factor = Lab.number("back-off-multiplier", 1), retries = Lab.number("max-retries", 9);
        if (factor == 1) {
            return new FixedBackOff(first, retries);
        }
        var growing = new ExponentialBackOff(first, factor);
        growing.setMaxInterval(Lab.number("back-off-max", growing.getMaxInterval()));
        growing.setMaxAttempts(retries);
        return growing;
    }
}
