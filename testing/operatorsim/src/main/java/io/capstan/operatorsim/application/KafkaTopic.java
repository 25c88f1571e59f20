package io.capstan.operatorsim.application;

import io.capstan.client.ReadOptions;
import io.capstan.client.gateway.GatewayKind;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.request.Row;
import io.capstan.gatewaysim.kafka.KafkaConnection;
import io.capstan.gatewaysim.kafka.KafkaPlan;
import io.capstan.gatewaysim.kafka.wire.Call;
import io.capstan.gatewaysim.kafka.wire.Event;
import io.capstan.gatewaysim.kafka.wire.Fetched;
import io.capstan.gatewaysim.kafka.wire.GroupCalls;
import io.capstan.gatewaysim.kafka.wire.LogCalls;
import io.capstan.gatewaysim.kafka.wire.Partition;
import io.capstan.gatewaysim.kafka.wire.Reply;
import io.capstan.gatewaysim.kafka.wire.Session;
import io.capstan.kernel.program.HistoryEpoch;
import io.capstan.operatorsim.cluster.Cluster;
import io.capstan.operatorsim.cluster.Failure;
import io.capstan.sim.gateway.GatewayNodes;
import io.capstan.sim.invariant.ViolationCollector;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.kafka.common.protocol.Errors;

/// A topic in which the last record of a key is its row. Its producers are idempotent, and live on
/// through restores. If it is compacted, each write is a transaction, as in a changelog of Streams,
/// and some follow an aborted one.
///
/// Laws: a record gets a higher offset than all that were acknowledged before it, and is there at
/// most once (`sequence`). Consumers reach the end of every partition. A producer whose batches
/// were all acknowledged is never told that its next one is out of order (`sequence`).
final class KafkaTopic implements Application {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int TRANSACTION_MILLIS = 5_000;
    private static final int FETCH_BYTES = 1 << 20;
    private static final int MAX_WAIT_MILLIS = 1_000;

    /// The partitions with rows. One more has the [#sideWrite]s.
    private static final int PARTITIONS = 2;

    private final Cluster cluster;
    private final String name;
    private final boolean isCompacted;
    private final SortedMap<Integer, KafkaConnection> idleByPlace = new TreeMap<>();
    private final ArrayDeque<Session> idleSessions = new ArrayDeque<>();
    private final long[] endByPartition = new long[PARTITIONS + 1];
    private int serial;

    KafkaTopic(Cluster cluster, String name, boolean isCompacted) {
        this.cluster = cluster;
        this.name = name;
        this.isCompacted = isCompacted;
    }

    @Override
    public void create() {
        SortedMap<String, String> configs = isCompacted ? KafkaPlan.compaction() : new TreeMap<>();
        // The follower may rest for long, and must still get the tombstones.
        configs.remove("delete.retention.ms");
        configs.put("capstan.shards", "2");
        call(LogCalls.createTopic(name, PARTITIONS + 1, configs), Errors.TOPIC_ALREADY_EXISTS);
    }

    @Override
    public boolean uses(String table) {
        return table.equals("kafka:" + name);
    }

    @Override
    public boolean hasExpiry() {
        return false;
    }

    @Override
    public void put(int key, long value, int ttlSeconds) {
        write(key % PARTITIONS, Event.of(Integer.toString(key), Long.toString(value)));
    }

    @Override
    public void delete(int key) {
        write(key % PARTITIONS, Event.tombstone(Integer.toString(key)));
    }

    /// Only its table's drop frees the space of a compacted topic.
    @Override
    public void deleteToFreeSpace(int key) {
        if (!isCompacted)
            call(
                    LogCalls.deleteRecords(
                            new Partition(name, key % PARTITIONS), (key + 1) / PARTITIONS));
    }

    @Override
    public Optional<Runnable> sideWrite() {
        return Optional.of(() -> {
            Event event = Event.of("side" + ++serial, "");
            // Its producer dies, so that backups have an open transaction.
            if (isCompacted && cluster.random.chance(0.1)) append(newSession(), PARTITIONS, event);
            else write(PARTITIONS, event);
        });
    }

    /// A session ends with its first failure.
    private void write(int index, Event event) {
        Session session = idleSessions.isEmpty() ? newSession() : idleSessions.remove();
        if (isCompacted && cluster.random.chance(0.2)) {
            append(session, index, Event.of(event.key(), "-1"));
            session = call(session.end(false));
        }
        append(session, index, event);
        idleSessions.add(isCompacted ? call(session.end(true)) : session);
    }

    private Session newSession() {
        return call(
                isCompacted
                        ? Session.init(
                                Session.Protocol.NEW_EPOCHS, name + ++serial, TRANSACTION_MILLIS)
                        : Session.idempotent());
    }

    private void append(Session session, int index, Event event) {
        long before = endByPartition[index];
        long offset =
                call(
                        session.produce(
                                new Partition(name, index),
                                cluster.threads.nowMillis(),
                                List.of(event)));
        cluster.threads.require(
                offset >= before,
                ViolationCollector.SEQUENCE,
                () ->
                        event
                                + " got the offset "
                                + offset
                                + " after another record had got "
                                + (before - 1));
        endByPartition[index] = Math.max(endByPartition[index], offset + 1);
    }

    @Override
    public void drop() {
        call(LogCalls.deleteTopic(name), Errors.UNKNOWN_TOPIC_OR_PARTITION);
        Arrays.fill(endByPartition, 0);
        idleSessions.clear();
    }

    @Override
    public SortedMap<Integer, Item> read() {
        SortedMap<Integer, Long> values = new TreeMap<>();
        for (int index = 0; index < PARTITIONS; index++)
            apply(readAll(new Partition(name, index)), values);
        Collection<Event> side = readAll(new Partition(name, PARTITIONS)).events().values();
        cluster.threads.require(
                side.stream().distinct().count() == side.size(),
                ViolationCollector.SEQUENCE,
                () -> "a record is repeated in " + side);
        SortedMap<Integer, Item> rows = new TreeMap<>();
        values.forEach((key, value) -> rows.put(key, new Item(value, Item.NEVER)));
        return rows;
    }

    private static void apply(Fetched fetched, SortedMap<Integer, Long> values) {
        for (Event event : fetched.events().values())
            values.compute(
                    Integer.valueOf(event.key()),
                    (_, _) -> event.value().map(Long::valueOf).orElse(null));
    }

    private Fetched readAll(Partition partition) {
        return readOn(partition, call(LogCalls.listOffset(partition, LogCalls.EARLIEST)));
    }

    /// The committed records up to the present end. It fails if a transaction stays open.
    private Fetched readOn(Partition partition, long from) {
        long end = call(LogCalls.listOffset(partition, LogCalls.LATEST));
        SortedMap<Long, Event> events = new TreeMap<>();
        long next = from;
        while (next < end) {
            Fetched fetched =
                    call(LogCalls.fetch(partition, next, true, FETCH_BYTES, MAX_WAIT_MILLIS));
            Failure.unless(
                    fetched.next() > next,
                    () -> "a consumer of " + partition + " is stuck: " + fetched);
            events.putAll(fetched.events());
            next = fetched.next();
        }
        return new Fetched(events, next, from, end, end);
    }

    /// Without the topics that lose records by themselves.
    @Override
    public List<String> readWorkload() {
        List<String> lines = new ArrayList<>();
        for (int index = 0; index < PARTITIONS; index++) {
            for (String topic : List.of("events", "results")) {
                var partition = new Partition(topic, index);
                readAll(partition)
                        .events()
                        .forEach((offset, event) ->
                                lines.add(partition + " " + offset + " " + event));
            }
            var input = new Partition("events", index);
            lines.add(
                    input
                            + " is processed up to "
                            + call(new GroupCalls(KafkaPlan.PROCESSORS).committed(input)));
        }
        return lines;
    }

    /// Empty before the first restore or recovery.
    private Optional<Bytes> epochOf(int index) {
        Bytes key = HistoryEpoch.key(Bytes.ofLong(Long.reverse(index)));
        return cluster.call(process ->
                process.client()
                        .table("kafka:" + name)
                        .get(key, ReadOptions.at(Consistency.LINEARIZABLE))
                        .map(Row::value));
    }

    /// Offsets need not show a restore, so the consumer hears of one from its operator.
    @Override
    public Optional<ChangeReader> follower() {
        SortedMap<Integer, Long> positions = new TreeMap<>();
        SortedMap<Integer, Optional<Bytes>> epochs = new TreeMap<>();
        return Optional.of(mirror -> {
            for (int index = 0; index < PARTITIONS; index++) {
                var partition = new Partition(name, index);
                Long position = positions.get(index);
                if (position == null) epochs.put(index, epochOf(index));
                Fetched fetched =
                        position == null ? readAll(partition) : readOn(partition, position);
                if (position != null
                        && (fetched.highWatermark() < position
                                || !epochOf(index).equals(epochs.get(index))))
                    return Optional.of(
                            partition
                                    + " has a new history, from "
                                    + position
                                    + " to "
                                    + fetched.highWatermark());
                apply(fetched, mirror);
                positions.put(index, fetched.next());
            }
            return Optional.empty();
        });
    }

    private <T> T call(Call<T> call) {
        return call(call, Errors.NONE);
    }

    private <T> T call(Call<T> call, Errors harmless) {
        GatewayNodes gateways = cluster.gateways(GatewayKind.KAFKA, KafkaPlan::gateway);
        int place = cluster.anyOf(gateways.serving());
        KafkaConnection connection =
                Optional.ofNullable(idleByPlace.remove(place))
                        .filter(idle -> !idle.isClosed())
                        .orElseGet(() -> new KafkaConnection(gateways.connect(place)));
        Reply<T> reply =
                cluster.threads.await(
                        then -> cluster.threads.after(TIMEOUT, connection.send(call, then)));
        if (idleByPlace.putIfAbsent(place, connection) != null) connection.close();
        cluster.threads.require(
                reply.error() != Errors.OUT_OF_ORDER_SEQUENCE_NUMBER,
                ViolationCollector.SEQUENCE,
                () -> "a producer is out of order for good: " + call);
        Failure.unless(
                reply.isOk() || reply.error() == harmless,
                () -> reply.error().name() + " for " + call);
        return reply.value();
    }
}
