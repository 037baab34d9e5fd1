import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.serialization.StringSerializer;

/** The broker, and the process that creates and feeds the topics of one scenario. */
class Cluster {
    static void broker() throws Exception {
        String file = Lab.propertiesFile();
        kafka.tools.StorageTool.execute(new String[] {"format", "-t", Uuid.randomUuid().toString(), "-c", file}, System.out);
        kafka.Kafka.main(new String[] {file});
    }

    static void topics() throws Exception {
        var producer = new KafkaProducer<>(Lab.properties(), new StringSerializer(), new StringSerializer());
        try (Admin admin = Admin.create(Lab.properties())) {
            admin.listConsumerGroupOffsets("lab").all().get(); // creates the offsets topic
            for (String topic : Lab.topics()) {
                admin.createTopics(List.of(new NewTopic(topic, partitions(topic), (short) 1))).all().get();
                for (int n = 0; n < Lab.number(topic + ".backlog", 0); n++) {
                    producer.send(new ProducerRecord<>(topic, n % partitions(topic), "k", "v"));
                }
            }
            if (Lab.config.containsKey("lab.connect")) {
                ConnectApp.createConnectors(admin, producer, Lab.config.get("lab.connect"));
            }
        }
        producer.flush();
        System.out.println("lab ready");
        long start = System.nanoTime();
        for (String topic : Lab.topics()) {
            long interval = Lab.number(topic + ".interval-ns", 0);
            new Thread(() -> {
                for (int n = 0; interval > 0; n++) {
                    Lab.sleep((start + (n + 1) * interval - System.nanoTime()) / 1_000_000);
                    producer.send(new ProducerRecord<>(topic, n % partitions(topic), "k", "v"));
                }
            }).start();
        }
    }

    static int partitions(String topic) {
        return (int) Lab.number(topic + ".partitions", 1);
    }
}
