import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.config.ConfigResource;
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
                Uuid id = admin.createTopics(List.of(new NewTopic(topic, partitions(topic), (short) 1))).topicId(topic).get();
                System.out.println("lab topic " + topic + " " + id);
                for (int n = 0; n < Lab.number(topic + ".backlog", 0); n++) {
                    producer.send(new ProducerRecord<>(topic, n % partitions(topic), "k", "v"));
                }
            }
            configureGroup(admin);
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

    static void configureGroup(Admin admin) throws Exception {
        String prefix = "lab.group.";
        List<AlterConfigOp> changes = Lab.config.entrySet().stream()
                .filter(e -> e.getKey().startsWith(prefix))
                .map(e -> new AlterConfigOp(new ConfigEntry(e.getKey().substring(prefix.length()), e.getValue()), AlterConfigOp.OpType.SET))
                .toList();
        if (!changes.isEmpty()) {
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, Lab.config.get("lab.group")), changes)).all().get();
        }
    }

    /** Prints a consumer group's state, which the broker does not log. */
    static void describe() {
        String name = Lab.config.get("lab.group");
        if (name != null) {
            try (Admin admin = Admin.create(Lab.properties())) {
                var group = admin.describeConsumerGroups(List.of(name)).all().get().get(name);
                System.out.println("lab group " + group.type() + " " + group.groupState() + " " + group.groupEpoch().orElse(0) + " " + group.members().size());
            } catch (Exception e) {
                e.printStackTrace();
            }
        }
        System.out.println("lab described");
    }

    static int partitions(String topic) {
        return (int) Lab.number(topic + ".partitions", 1);
    }
}
