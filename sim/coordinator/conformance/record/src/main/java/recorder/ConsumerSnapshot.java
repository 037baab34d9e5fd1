package recorder;

import com.fasterxml.jackson.databind.JsonNode;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.coordinator.common.runtime.CoordinatorRecord;
import org.apache.kafka.coordinator.group.generated.CoordinatorRecordJsonConverters;
import org.apache.kafka.coordinator.group.modern.consumer.ConsumerGroup;

import java.util.*;

/** The state and the records of a consumer group (KIP-848), in the format of a recording. */
final class ConsumerSnapshot {
    private ConsumerSnapshot() {}

    static <T> List<T> sorted(Collection<T> values) {
        return new ArrayList<>(new TreeSet<>(values));
    }

    static Map<String, Object> group(Names names, ConsumerGroup g) {
        Map<String, Object> members = new TreeMap<>();
        g.members().forEach((id, m) -> {
            var out = Json.obj("id", names.id(id), "epoch", m.memberEpoch(),
                    "previousEpoch", m.previousMemberEpoch(), "state", m.state().toString(),
                    "instanceId", m.instanceId(), "topics", sorted(m.subscribedTopicNames()),
                    "regex", m.subscribedTopicRegex(), "assignor", m.serverAssignorName().orElse(null),
                    "rebalance", m.rebalanceTimeoutMs(), "assigned", granted(names, m.assignedPartitions()));
            out.values().removeIf(v -> v == null || v.equals(""));
            if (!m.partitionsPendingRevocation().isEmpty())
                out.put("revoking", granted(names, m.partitionsPendingRevocation()));
            if (g.targetAssignment().containsKey(id)) {
                Map<String, Object> target = new TreeMap<>();
                g.targetAssignment(id).partitions().forEach((t, p) -> target.put(names.topics.get(t), sorted(p)));
                out.put("target", target);
            }
            members.put(names.id(id), out);
        });
        var out = Json.obj("group", g.groupId(), "type", "consumer", "state", g.stateAsString(),
                "groupEpoch", g.groupEpoch(), "assignmentEpoch", g.assignmentEpoch(),
                "members", new ArrayList<>(members.values()));
        Map<String, Object> regexes = new TreeMap<>();
        for (String regex : g.subscribedRegularExpressions().keySet())
            regexes.put(regex, g.resolvedRegularExpression(regex).map(r -> sorted(r.topics())).orElse(null));
        if (!regexes.isEmpty()) out.put("regexes", regexes);
        return out;
    }

    private static Object granted(Names names, Map<Uuid, Map<Integer, Integer>> epochs) {
        Map<String, Object> out = new TreeMap<>();
        epochs.forEach((topic, partitions) -> out.put(names.topics.get(topic), sorted(partitions.keySet())));
        return out;
    }

    /** The type of each record, by the number at the start of its key. */
    static final Map<Integer, String> TYPES = Map.of(
            3, "metadata", 4, "partition-metadata", 5, "member-metadata", 6, "target-assignment-metadata",
            7, "target-assignment-member", 8, "current-member-assignment", 16, "regular-expression");

    static Map<String, Object> record(Names names, CoordinatorRecord r) {
        var out = Json.obj("type", "consumer-" + TYPES.get((int) r.key().apiKey()));
        out.putAll(fields(names, CoordinatorRecordJsonConverters.writeRecordKeyAsJson(r.key())));
        Map<String, Object> value = null;
        if (r.value() != null) {
            short version = r.value().version();
            value = fields(names, CoordinatorRecordJsonConverters.writeRecordValueAsJson(r.value().message(), version));
            value.putIfAbsent("version", version);
        }
        out.put("value", value);
        return out;
    }

    private static Map<String, Object> fields(Names names, JsonNode node) {
        Map<String, Object> out = new LinkedHashMap<>();
        node.fieldNames().forEachRemaining(name -> out.put(name, plain(names, node.get(name))));
        out.computeIfPresent("metadataHash", (k, hash) -> names.hash(hash.toString()));
        out.computeIfPresent("topicId", (k, id) -> names.topics.get(Uuid.fromString((String) id)));
        if (out.get("partitions") instanceof List<?> partitions) {
            if (out.get("assignmentEpochs") instanceof List<?> epochs)
                out.put("assignmentEpochs",
                        sorted(partitions).stream().map(p -> epochs.get(partitions.indexOf(p))).toList());
            out.put("partitions", sorted(partitions));
        }
        return out;
    }

    private static Object plain(Names names, JsonNode node) {
        return switch (node.getNodeType()) {
            case OBJECT -> fields(names, node);
            case NUMBER -> node.longValue();
            case BINARY -> Snapshot.hex(Base64.getDecoder().decode(node.asText()));
            case ARRAY -> {
                List<Object> list = new ArrayList<>();
                node.forEach(element -> list.add(plain(names, element)));
                yield list;
            }
            default -> node.textValue();
        };
    }
}
