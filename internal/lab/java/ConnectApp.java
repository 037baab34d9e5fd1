import java.util.*;
import org.apache.kafka.clients.admin.*;
import org.apache.kafka.clients.producer.*;
import org.apache.kafka.common.config.ConfigDef;
import org.apache.kafka.connect.cli.ConnectDistributed;
import org.apache.kafka.connect.connector.Task;
import org.apache.kafka.connect.source.*;

/** A distributed worker. Each topic of the scenario becomes an idle connector with one task per partition. */
public class ConnectApp {
    static final List<String> STORES = List.of("config", "offset", "status");

    static void run() {
        var config = new HashMap<>(Lab.config);
        STORES.forEach(store -> config.put(store + ".storage.topic", config.get("group.id") + "-" + store));
        config.put("key.converter", "org.apache.kafka.connect.storage.StringConverter");
        config.put("value.converter", config.get("key.converter"));
        config.put("plugin.discovery", "service_load");
        config.put("listeners", "http://127.0.0.1:0");
        Lab.close = new ConnectDistributed().startConnect(config)::stop;
    }

    /** Writes the connectors to the config topic, so that creating them causes no rebalances. */
    static void createConnectors(Admin admin, Producer<String, String> producer, String group) throws Exception {
        admin.createTopics(STORES.stream()
                .map(store -> new NewTopic(group + "-" + store, 1, (short) 1).configs(Map.of("cleanup.policy", "compact")))
                .toList()).all().get();
        var records = new LinkedHashMap<String, String>();
        for (String name : Lab.config.get("lab.connectors").split(",")) {
            int tasks = Cluster.partitions(name);
            records.put("connector-" + name,
                    "{'properties':{'name':'%s','connector.class':'ConnectApp$Idle','tasks.max':'%d'}}".formatted(name, tasks));
            for (int n = 0; n < tasks; n++) {
                records.put("task-" + name + "-" + n, "{'properties':{'task.class':'ConnectApp$IdleTask'}}");
            }
            records.put("commit-" + name, "{'tasks':" + tasks + "}");
        }
        records.forEach((key, json) -> producer.send(new ProducerRecord<>(group + "-config", key, json.replace('\'', '"'))));
    }

    public static class Idle extends SourceConnector {
        public String version() { return "1"; }
        public void start(Map<String, String> config) {}
        public void stop() {}
        public ConfigDef config() { return new ConfigDef(); }
        public Class<? extends Task> taskClass() { return IdleTask.class; }
        public List<Map<String, String>> taskConfigs(int n) { return Collections.nCopies(n, Map.of()); }
    }

    public static class IdleTask extends SourceTask {
        public String version() { return "1"; }
        public void start(Map<String, String> config) {}
        public void stop() {}
        public List<SourceRecord> poll() { Lab.sleep(50); return null; }
    }
}
