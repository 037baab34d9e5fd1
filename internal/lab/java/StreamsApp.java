import java.time.Duration;
import java.util.*;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.*;
import org.apache.kafka.streams.*;
import org.apache.kafka.streams.processor.*;
import org.apache.kafka.streams.processor.api.Processor;
import org.apache.kafka.streams.processor.api.ProcessorContext;
import org.apache.kafka.streams.processor.api.Record;
import org.apache.kafka.streams.state.*;

/** One sub-topology per topic. With restore-time, each task has a store whose restoration is slowed to that time. */
class StreamsApp {
    static final int ENTRIES = 200;
    static final long RESTORE_MS = Lab.number("restore-time", 0);

    static void run() {
        Topology topology = new Topology();
        for (String topic : Lab.topics()) {
            topology.addSource(topic, new StringDeserializer(), new StringDeserializer(), topic);
            topology.addProcessor(topic + "-work", () -> new Work(topic + "-store"), topic);
            if (RESTORE_MS > 0) {
                var store = Stores.persistentKeyValueStore(topic + "-store");
                topology.addStateStore(Stores.keyValueStoreBuilder(store, Serdes.Integer(), Serdes.String()), topic + "-work");
            }
        }
        Properties p = Lab.properties();
        p.put("application.id", p.remove("group.id"));
        p.put("poll.ms", p.get("lab.poll-timeout"));
        p.put("acceptable.recovery.lag", "2"); // in proportion to the small stores
        p.put("producer.batch.size", "100"); // small fetches interleave the tasks, as large changelogs do
        p.put("restore.consumer.max.partition.fetch.bytes", "100");
        p.put("restore.consumer.fetch.max.wait.ms", "50");
        var streams = new KafkaStreams(topology, p);
        streams.setGlobalStateRestoreListener(new Throttle());
        streams.setStandbyUpdateListener(new Throttle());
        streams.metrics().keySet().stream().map(m -> m.tags().get("process-id")).filter(Objects::nonNull).findFirst()
                .ifPresent(id -> System.out.println("lab process " + UUID.fromString(id).getMostSignificantBits()));
        Lab.close = Boolean.parseBoolean(Lab.config.get("leave-group-on-close"))
                ? () -> streams.close(CloseOptions.groupMembershipOperation(CloseOptions.GroupMembershipOperation.LEAVE_GROUP))
                : streams::close;
        streams.start();
    }

    static class Work implements Processor<String, String, Void, Void> {
        final String storeName;
        ProcessorContext<Void, Void> context;

        Work(String storeName) {
            this.storeName = storeName;
        }

        public void init(ProcessorContext<Void, Void> context) {
            this.context = context;
            if (RESTORE_MS == 0) {
                return;
            }
            KeyValueStore<Integer, String> store = context.getStateStore(storeName);
            context.schedule(Duration.ofSeconds(1), PunctuationType.WALL_CLOCK_TIME, now -> {
                for (int n = 0; store.get(ENTRIES - 1) == null; n++) {
                    store.put(n, "v");
                    context.commit();
                }
            });
        }

        public void process(Record<String, String> record) {
            var at = context.recordMetadata().orElseThrow();
            Lab.process(Thread.currentThread().getName().endsWith("Thread-1"), at.topic(), at.partition(), at.offset());
        }
    }

    static class Throttle implements StateRestoreListener, StandbyUpdateListener {
        public void onBatchRestored(TopicPartition p, String store, long offset, long records) {
            Lab.sleep(records * RESTORE_MS / ENTRIES);
        }

        public void onBatchLoaded(TopicPartition p, String store, TaskId task, long offset, long records, long end) {
            onBatchRestored(p, store, offset, records);
        }

        public void onRestoreStart(TopicPartition p, String store, long from, long to) {}

        public void onRestoreEnd(TopicPartition p, String store, long records) {}

        public void onUpdateStart(TopicPartition p, String store, long from) {}

        public void onUpdateSuspended(TopicPartition p, String store, long offset, long end, SuspendReason reason) {}
    }
}
