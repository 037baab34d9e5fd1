import java.time.Duration;
import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.consumer.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.WakeupException;
import org.apache.kafka.common.resource.*;
import org.apache.kafka.common.serialization.*;

/** The processes of TestKafka: "broker FILE", "producer ADDRESS PASSWORD" and "app ADDRESS NAME". */
class Fixture {
    public static void main(String[] args) throws Exception {
        Thread orphaned = new Thread(() -> {
            try {
                System.in.read(); // returns when the test has ended
            } catch (java.io.IOException e) {
                e.printStackTrace();
            }
            Runtime.getRuntime().halt(0);
        });
        orphaned.setDaemon(true);
        orphaned.start();
        switch (args[0]) {
            case "broker" -> broker(args[1]);
            case "producer" -> {
                prepare(args[1], args[2]);
                produce(args[1]);
            }
            default -> {
                consume(args[1], args[2], "orders", Map.of(
                        "session.timeout.ms", "12000", "heartbeat.interval.ms", "1000", "max.poll.interval.ms", "170000",
                        "partition.assignment.strategy", RoundRobinAssignor.class.getName()));
                consume(args[1], args[2], "payments", Map.of("group.protocol", "consumer", "max.poll.interval.ms", "190000"));
            }
        }
    }

    static void broker(String file) {
        kafka.tools.StorageTool.execute(new String[] {"format", "-t", Uuid.randomUuid().toString(), "-c", file}, System.out);
        kafka.Kafka.main(new String[] {file});
    }

    /** Creates the topics, and three users: reader has the ACLs of docs/measure.md, viewer Describe, and guest none. */
    static void prepare(String address, String password) throws Exception {
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", address))) {
            admin.createTopics(List.of(new NewTopic("orders", 12, (short) 1), new NewTopic("payments", 6, (short) 1))).all().get();
            var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_512, 4096);
            for (String user : List.of("reader", "viewer", "guest")) {
                admin.alterUserScramCredentials(List.of(new UserScramCredentialUpsertion(user, scram, password))).all().get();
            }
            admin.createAcls(List.of(
                    allow("viewer", AclOperation.DESCRIBE, ResourceType.GROUP, "*"),
                    allow("viewer", AclOperation.DESCRIBE, ResourceType.TOPIC, "*"),
                    allow("reader", AclOperation.DESCRIBE, ResourceType.GROUP, "*"),
                    allow("reader", AclOperation.DESCRIBE, ResourceType.TOPIC, "*"),
                    allow("reader", AclOperation.READ, ResourceType.TOPIC, "__consumer_offsets"),
                    allow("reader", AclOperation.DESCRIBE_CONFIGS, ResourceType.GROUP, "*"),
                    allow("reader", AclOperation.DESCRIBE_CONFIGS, ResourceType.CLUSTER, "kafka-cluster"))).all().get();
            admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, "payments"), List.of(
                    new AlterConfigOp(new ConfigEntry("consumer.session.timeout.ms", "13000"), AlterConfigOp.OpType.SET)))).all().get();
            admin.listConsumerGroupOffsets("orders").all().get(); // creates the offsets topic
        }
    }

    static AclBinding allow(String user, AclOperation operation, ResourceType type, String name) {
        return new AclBinding(new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry("User:" + user, "*", operation, AclPermissionType.ALLOW));
    }

    /** Sends 50 records a second to each topic. */
    static void produce(String address) throws Exception {
        var producer = new KafkaProducer<>(Map.<String, Object>of("bootstrap.servers", address, "linger.ms", "500"),
                new StringSerializer(), new StringSerializer());
        System.out.println("producing");
        long start = System.currentTimeMillis();
        for (int n = 0; ; n++) {
            Thread.sleep(Math.max(0, start + 20L * n - System.currentTimeMillis()));
            producer.send(new ProducerRecord<>("orders", n % 12, "k", "v"));
            producer.send(new ProducerRecord<>("payments", n % 6, "k", "v"));
        }
    }

    /** Consumes the topic of a group's name, until SIGTERM closes the consumer. */
    static void consume(String address, String name, String group, Map<String, String> settings) {
        var config = new HashMap<String, Object>(settings);
        config.putAll(Map.of("bootstrap.servers", address, "group.id", group, "client.id", name + "-" + group,
                "auto.commit.interval.ms", "1000", "fetch.min.bytes", "100000", "enable.metrics.push", "false"));
        var consumer = new KafkaConsumer<>(config, new StringDeserializer(), new StringDeserializer());
        Thread loop = new Thread(() -> {
            try (consumer) {
                consumer.subscribe(List.of(group));
                while (true) {
                    consumer.poll(Duration.ofSeconds(1));
                }
            } catch (WakeupException e) {
                System.out.println("closed " + group);
            }
        });
        loop.start();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> {
            consumer.wakeup();
            try {
                loop.join();
            } catch (InterruptedException e) {
                e.printStackTrace();
            }
        }));
    }
}
