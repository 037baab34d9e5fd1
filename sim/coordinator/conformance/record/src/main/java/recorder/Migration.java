package recorder;

import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Assignment;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatResponseData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;

import java.nio.ByteBuffer;
import java.util.*;

/** A random walk in which the members of one group restart with the other protocol, under every migration policy. */
final class Migration {
    private static final String GROUP = "g";

    private final Random random;
    private final Broker broker;
    private final List<Member> fleet = new ArrayList<>();
    private final Map<Integer, Member> senders = new HashMap<>();
    private long now = 1000;
    private int started;
    private int partitions;
    private boolean upgrading;

    /** One life of a process. */
    private final class Member {
        final boolean classic = chance(10) == upgrading;
        final boolean cooperative = chance(50);
        final int session = pick(10000, 30000, 45000);
        final int rebalance = pick(4000, 20000, 60000);
        final short version = (short) (int) pick(0, 1, 3, 3);
        final List<String> protocols = chance(85) ? List.of("range") : pick(List.of("sticky", "range"), List.of("sticky"));
        final String assignor = chance(85) ? null : pick("range", "uniform");
        final String regex = chance(10) ? "t.*" : null;
        final String instance;
        List<String> topics = chance(85) ? List.of("t1", "t2") : List.of("t1");
        String id = classic ? "" : "m" + ++started;
        String next = "join";
        int epoch;
        boolean waiting;
        List<TopicPartition> owned = List.of();
        List<?> followers = List.of();

        Member(String instance) {
            this.instance = instance;
        }
    }

    Migration(long seed) {
        random = new Random(new SplittableRandom(seed).nextLong());
        Settings settings = new Settings();
        settings.initialDelay = pick(0, 0, 3000);
        settings.maxSize = chance(10) ? 2 : Families.INF;
        settings.consumer = Json.obj(
                "group.consumer.migration.policy",
                pick("bidirectional", "bidirectional", "bidirectional", "upgrade", "downgrade", "disabled"),
                "group.consumer.assignment.interval.ms", pick(0, 1000),
                "group.consumer.max.size", chance(10) ? 2 : Families.INF);
        broker = new Broker(settings, seed);
        broker.names.groups.add(GROUP);
    }

    private boolean chance(int percent) {
        return random.nextInt(100) < percent;
    }

    @SafeVarargs
    private <T> T pick(T... values) {
        return values[random.nextInt(values.length)];
    }

    Recording run() {
        broker.load(0, false);
        partitions = pick(2, 5, 7, 20);
        broker.createTopic(0, "t1", partitions);
        broker.createTopic(0, "t2", 3);
        upgrading = chance(35);
        int staticShare = pick(0, 0, 50, 100);
        for (int i = pick(2, 3, 3, 4, 5); i > 0; i--) fleet.add(new Member(chance(staticShare) ? "i" + i : null));
        for (int phase = 0; phase < 3; phase++) {
            steps(5 * fleet.size());
            upgrading = !upgrading;
            for (int i = 0; i < fleet.size(); i++) {
                if (chance(85)) leave(fleet.get(i));
                fleet.set(i, new Member(fleet.get(i).instance));
                steps(2 + random.nextInt(10));
            }
        }
        broker.advance(now + 700000);
        return broker;
    }

    private void steps(int count) {
        for (int i = 0; i < count; i++) {
            now += pick(1, 50, 400, 1200);
            Member m = fleet.get(random.nextInt(fleet.size()));
            if (chance(20)) disturb(m);
            else if (!m.waiting || chance(10)) send(m);
            if (broker.queue.holdFlush && chance(35)) {
                if (chance(40)) broker.appendOk(now);
                else broker.appendFail(now, pick(Errors.NOT_ENOUGH_REPLICAS, Errors.KAFKA_STORAGE_ERROR));
            }
            if (broker.log.holdCommit && chance(25)) broker.commitOk(now);
            broker.replies.forEach(this::receive);
            broker.replies.clear();
        }
    }

    private void disturb(Member m) {
        int epoch = m.epoch + pick(0, 0, -1, 1);
        Member other = fleet.get(random.nextInt(fleet.size()));
        List<Off> offsets = List.of(new Off("t1", random.nextInt(2), now, -1, ""));
        switch (random.nextInt(15)) {
            case 0 -> broker.advance(now += pick(3000, 5000, 11000, 46000));
            case 1 -> broker.hold(now);
            case 2 -> broker.holdCommit(now);
            case 3 -> {
                broker.unload(now);
                broker.load(now, false);
            }
            case 4 -> broker.commit(now, pick(8, 9, 9), GROUP, m.id, m.instance, epoch, -1, offsets);
            case 5 -> broker.heartbeat(now, 4, GROUP, m.id, other.instance, epoch);
            case 6 -> broker.sync(now, 5, GROUP, m.id, m.instance, epoch, "consumer", pick("range", "sticky"), Map.of());
            case 7 -> broker.describe(now, pick(5, 6), List.of(GROUP));
            case 8 -> broker.list(now, 5, List.of(), List.of(pick("classic", "consumer")));
            case 9 -> broker.leave(now, 5, GROUP, List.of(
                    new Leaver(m.instance == null ? m.id : "", m.instance, "removed by an administrator"),
                    new Leaver(other.id, null, null)));
            case 10 -> broker.addPartition(now, "t1", partitions++);
            case 11 -> broker.deleteGroups(now, List.of(GROUP));
            case 12 -> broker.deleteOffsets(now, GROUP, Map.of("t1", List.of(0)));
            case 13 -> broker.fetch(now, 9, GROUP, m.id, epoch, chance(50), Map.of("t1", List.of(0)));
            default -> {
                m.topics = pick(List.of("t1"), List.of("t2"), List.of("t1", "t2"));
                m.next = "join";
            }
        }
    }

    private void leave(Member m) {
        if (!m.classic) consumerHeartbeat(m, m.instance == null || chance(15) ? -1 : -2, false);
        else if (m.instance == null) broker.leave(now, pick(2, 5), GROUP, List.of(new Leaver(m.id, null, null)));
    }

    private void send(Member m) {
        senders.put(broker.nextRequest(), m);
        m.waiting = true;
        if (!m.classic) consumerHeartbeat(m, m.epoch, m.epoch == 0 || chance(75));
        else if (m.next.equals("join")) join(m);
        else if (m.next.equals("sync")) broker.sync(now, 3, GROUP, m.id, m.instance, m.epoch, null, null, assign(m));
        else broker.heartbeat(now, 4, GROUP, m.id, m.instance, m.epoch);
    }

    private void join(Member m) {
        if (!m.cooperative) m.owned = List.of();
        var subscription = new Subscription(m.topics, null, m.owned);
        byte[] metadata = chance(1) ? new byte[] {0, 1, 2}
                : Utils.toArray(ConsumerProtocol.serializeSubscription(subscription, m.version));
        Join j = new Join();
        j.v = m.instance == null ? pick(3, 9) : pick(5, 9);
        j.memberId = m.id;
        j.instanceId = m.instance;
        j.session = m.session;
        j.rebalance = m.rebalance;
        j.type = chance(1) ? "connect" : "consumer";
        j.protos = m.protocols.stream().map(name -> new Proto(name, metadata, null)).toList();
        broker.join(now, j);
    }

    /** Deals out t1 round-robin. Some leaders attach user data, as a custom assignor does. */
    private Map<String, String> assign(Member leader) {
        Map<String, String> assignments = new TreeMap<>();
        ByteBuffer userData = chance(5) ? ByteBuffer.wrap(new byte[] {1}) : null;
        for (int i = 0; i < leader.followers.size(); i++) {
            List<TopicPartition> share = new ArrayList<>();
            for (int p = i; p < partitions; p += leader.followers.size()) share.add(new TopicPartition("t1", p));
            assignments.put((String) ((Map<?, ?>) leader.followers.get(i)).get("memberId"),
                    Snapshot.hex(Utils.toArray(ConsumerProtocol.serializeAssignment(new Assignment(share, userData)))));
        }
        return assignments;
    }

    private void consumerHeartbeat(Member m, int epoch, boolean full) {
        int n = ++broker.req;
        var request = new ConsumerGroupHeartbeatRequestData()
                .setGroupId(GROUP).setMemberId(m.id).setMemberEpoch(epoch).setInstanceId(m.instance);
        var input = broker.in("consumer-heartbeat", "req", n, "v", 1, "group", GROUP, "memberId", m.id,
                "memberEpoch", epoch, "instanceId", m.instance);
        if (full) {
            Map<String, List<Integer>> owned = new TreeMap<>();
            m.owned.forEach(p -> owned.computeIfAbsent(p.topic(), t -> new ArrayList<>()).add(p.partition()));
            request.setRebalanceTimeoutMs(m.rebalance).setSubscribedTopicNames(m.topics)
                    .setSubscribedTopicRegex(m.regex).setServerAssignor(m.assignor).setTopicPartitions(new ArrayList<>());
            owned.forEach((topic, list) -> request.topicPartitions().add(new ConsumerGroupHeartbeatRequestData
                    .TopicPartitions().setTopicId(broker.topicId(topic)).setPartitions(list)));
            input.putAll(Json.obj("rebalanceTimeoutMs", m.rebalance, "topics", m.topics, "regex", m.regex,
                    "assignor", m.assignor, "owned", owned));
        }
        broker.begin(now, input);
        var context = broker.ctx(ApiKeys.CONSUMER_GROUP_HEARTBEAT, 1, "c1");
        broker.watch("consumer-heartbeat", n, broker.service.consumerGroupHeartbeat(context, request), this::fields);
        broker.end();
    }

    private Map<String, Object> fields(ConsumerGroupHeartbeatResponseData r) {
        var out = Json.obj("error", Recording.err(r.errorCode()), "memberId", r.memberId(),
                "memberEpoch", r.memberEpoch(), "heartbeatIntervalMs", r.heartbeatIntervalMs());
        if (r.errorMessage() != null) out.put("message", r.errorMessage());
        if (r.assignment() != null) {
            Map<String, Object> assignment = new TreeMap<>();
            for (var topic : r.assignment().topicPartitions())
                assignment.put(broker.names.topics.get(topic.topicId()), ConsumerSnapshot.sorted(topic.partitions()));
            out.put("assignment", assignment);
        }
        return out;
    }

    private void receive(Map<String, Object> reply) {
        Member m = senders.remove(reply.get("reply"));
        if (m == null) return;
        m.waiting = false;
        m.next = "join";
        switch ((String) reply.get("error")) {
            case "NONE" -> succeeded(m, reply);
            case "MEMBER_ID_REQUIRED" -> m.id = (String) reply.get("memberId");
            case "UNKNOWN_MEMBER_ID", "FENCED_MEMBER_EPOCH", "FENCED_INSTANCE_ID", "GROUP_ID_NOT_FOUND" -> {
                m.epoch = 0;
                m.owned = List.of();
                if (m.classic) m.id = "";
            }
            default -> {}
        }
    }

    private void succeeded(Member m, Map<String, Object> reply) {
        m.next = "heartbeat";
        if (reply.get("memberEpoch") instanceof Integer epoch) m.epoch = epoch;
        if (reply.get("api").equals("join")) {
            m.id = (String) reply.get("memberId");
            m.epoch = (Integer) reply.get("generation");
            m.followers = (List<?>) reply.get("members");
            m.next = "sync";
        } else if (reply.get("assignment") instanceof String hex) {
            m.owned = hex.isEmpty() ? List.of()
                    : ConsumerProtocol.deserializeAssignment(ByteBuffer.wrap(Snapshot.unhex(hex))).partitions();
        } else if (reply.get("assignment") instanceof Map<?, ?> topics) {
            m.owned = new ArrayList<>();
            topics.forEach((topic, list) -> {
                for (Object p : (List<?>) list) m.owned.add(new TopicPartition((String) topic, (Integer) p));
            });
        }
    }
}
