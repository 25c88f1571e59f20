package io.capstan.operatorsim.law;

import io.capstan.core.random.Randomness;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.operatorsim.application.Application;
import io.capstan.operatorsim.application.Item;
import io.capstan.operatorsim.application.Kind;
import io.capstan.operatorsim.cluster.Cluster;
import io.capstan.operatorsim.cluster.Failure;
import io.capstan.operatorsim.cluster.Threads;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.world.SimNode;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// A writer and a reader of one application, who go on through all operations.
///
/// Laws
/// 1. A read finds what the [WriteHistory] allows, with its expiries (`lost-write`).
/// 2. Without writes, indexes come to agree with the table (`index`), and so do the [SinkMirror]
///    and the [Mirror] (`feed`).
/// 3. Rows whose time has passed disappear (`liveness`).
public final class Clients {
    private static final int SHORT_TTL_SECONDS = 8;
    private static final int LONG_TTL_SECONDS = 3_600;
    private static final int HOT_KEYS = 12;

    private final Cluster cluster;
    private final Threads threads;
    private final Randomness random;
    private final Application application;
    private final Kind.Promise promise;
    private final WriteHistory history = new WriteHistory();
    private final Mirror mirror;
    private final List<Runnable> running = new ArrayList<>();
    private Optional<SinkMirror> sink = Optional.empty();
    private boolean isStopping;
    private long lastValue;
    private int keyWithTableTtl;

    public Clients(Cluster cluster, Application application, Kind.Promise promise) {
        this.cluster = cluster;
        threads = cluster.threads;
        random = cluster.random.stream("clients");
        this.application = application;
        this.promise = promise;
        mirror = new Mirror(threads, application, promise == Kind.Promise.NONE);
    }

    public Mirror mirror() {
        return mirror;
    }

    /// Gives the table a sink, if it can have one.
    public void addSink(Consumer<CoverageMark> marks) {
        sink =
                application
                        .sinkSource()
                        .map(source -> new SinkMirror(cluster, source, mirror, marks))
                        .filter(added -> threads.get("creating a sink", added::rows).isPresent());
    }

    public void start() {
        sink.ifPresent(its -> its.setFaulty(true));
        if (!running.isEmpty()) return;
        isStopping = false;
        repeat(0.4, this::write);
        repeat(0.06, this::look);
    }

    private void repeat(double chance, Runnable request) {
        running.add(
                threads.start(() -> {
                    while (!isStopping) {
                        if (random.chance(chance)) threads.attempt(request);
                        threads.sleep(random.below(300));
                    }
                }));
    }

    /// Running the result ends the application's side writes, after one more has succeeded.
    public Runnable startSideWrites() {
        Runnable write = application.sideWrite().orElse(null);
        if (write == null) return () -> {};
        boolean[] ends = {false};
        Runnable writer =
                threads.start(() -> {
                    while (!ends[0]) {
                        threads.attempt(write);
                        threads.sleep(random.below(100));
                    }
                });
        return () -> {
            ends[0] = true;
            writer.run();
            threads.retry("a side write", write);
        };
    }

    /// Waits for their last requests.
    public void stop() {
        isStopping = true;
        running.forEach(Runnable::run);
        running.clear();
    }

    /// Returns after so many further writes have been acknowledged.
    public void write(int count) {
        for (int i = 0; i < count; i++) threads.retry("a write", this::write);
    }

    /// Stops the clients. Otherwise a retry through another node would hide one that no longer
    /// serves.
    public void writeThroughEachNode() {
        stop();
        List<Integer> places = cluster.machines.all().stream().map(SimNode::place).toList();
        for (int place : places) {
            cluster.avoid(places.stream().filter(other -> other != place).toList());
            write(2);
        }
        cluster.avoid(List.of());
    }

    public void write() {
        List<Integer> keys =
                history.settledKeys(threads.nowMillis(), application.reusesDeletedKeys());
        if (keyWithTableTtl > 0 || random.below(HOT_KEYS) >= keys.size()) insert();
        else write(random.pick(keys), random.chance(0.25) ? WriteHistory.ABSENT : ++lastValue, 0);
    }

    public void insert() {
        boolean expires = application.hasExpiry() && random.chance(0.3);
        write(
                history.newKey(),
                ++lastValue,
                expires ? random.pick(List.of(SHORT_TTL_SECONDS, LONG_TTL_SECONDS)) : 0);
    }

    private void write(int key, long value, int ttlSeconds) {
        WriteHistory.Write write = history.begin(key, value, ttlSeconds, threads.nowMillis());
        if (value == WriteHistory.ABSENT) application.delete(key);
        else application.put(key, value, ttlSeconds);
        history.acknowledge(write, threads.nowMillis());
        threads.trace("has written key " + key + ": " + write);
    }

    private void look() {
        switch (random.below(3)) {
            case 0 -> read();
            case 1 -> application.readIndexes();
            default -> mirror.advance();
        }
    }

    private SortedMap<Integer, Item> read() {
        long begun = threads.nowMillis();
        SortedMap<Integer, Item> rows = application.read();
        Optional<String> wrong =
                history.contradiction(
                        rows, promise == Kind.Promise.NONE ? 0 : begun, threads.nowMillis());
        if (promise == Kind.Promise.KEPT) Failure.unless(wrong.isEmpty(), wrong::orElseThrow);
        threads.require(wrong.isEmpty(), ViolationCollector.LOST_WRITE, wrong::orElseThrow);
        return rows;
    }

    /// Stops the clients, and checks the first two laws.
    public void audit(String when) {
        stop();
        threads.eventually(ViolationCollector.LOST_WRITE, "reading the table " + when, this::read);
        threads.eventually(
                ViolationCollector.INDEX,
                "comparing the indexes " + when,
                () -> application.readIndexes().forEach(index -> compare(index, _ -> true)));
        threads.eventually(
                ViolationCollector.FEED,
                "following the changes " + when,
                () -> mirror.advance().ifPresent(this::compareUnexpired));
        sink.ifPresent(its -> its.setFaulty(false));
        threads.eventually(
                ViolationCollector.FEED,
                "replaying the sink " + when,
                () -> sink.flatMap(SinkMirror::rows).ifPresent(this::compareUnexpired));
    }

    private void compareUnexpired(SortedMap<Integer, Long> rows) {
        compare(rows, key -> !history.mayHaveExpired(key, threads.nowMillis()));
    }

    private void compare(SortedMap<Integer, Long> derived, Predicate<Integer> counts) {
        SortedMap<Integer, Long> table = values();
        Stream.concat(table.keySet().stream(), derived.keySet().stream())
                .filter(counts)
                .forEach(key ->
                        Failure.unless(
                                Objects.equals(table.get(key), derived.get(key)),
                                () ->
                                        "key "
                                                + key
                                                + " has "
                                                + derived.get(key)
                                                + " there, and "
                                                + table.get(key)
                                                + " in the table"));
    }

    private SortedMap<Integer, Long> values() {
        SortedMap<Integer, Long> values = new TreeMap<>();
        read().forEach((key, item) -> values.put(key, item.value()));
        return values;
    }

    /// The rows that nothing but a further write can change.
    public SortedMap<Integer, Long> lastingRows() {
        SortedMap<Integer, Long> rows = values();
        rows.keySet()
                .removeIf(key ->
                        history.isInDoubt(key) || history.mayHaveExpired(key, Long.MAX_VALUE));
        return rows;
    }

    /// The rows that neither expire nor may still be written, in a state of which the history knows
    /// nothing.
    public SortedMap<Integer, Long> uncheckedRows() {
        SortedMap<Integer, Long> rows = new TreeMap<>();
        application
                .read()
                .forEach((key, item) -> {
                    if (!history.isInDoubt(key) && !history.mayHaveExpired(key, Long.MAX_VALUE))
                        rows.put(key, item.value());
                });
        return rows;
    }

    public void requireRows(SortedMap<Integer, Long> expected) {
        compare(expected, expected::containsKey);
    }

    public void awaitExpiries() {
        threads.retry(
                "the expiry of rows",
                () ->
                        read().forEach((key, item) ->
                                Failure.unless(
                                        key != keyWithTableTtl
                                                && !history.hasTtl(key, item, SHORT_TTL_SECONDS),
                                        () -> "key " + key + " still is " + item)));
    }

    /// From now on the earlier rows are left alone, to show that they stay.
    public void tableGetsTtl() {
        history.tableGetsTtl(threads.nowMillis());
        threads.retry(
                "a write",
                () -> {
                    keyWithTableTtl = history.newKey();
                    write(keyWithTableTtl, ++lastValue, 0);
                });
    }

    /// A restore or recovery has taken each key back to a state that it had between these times.
    public void rewind(long fromMillis, long toMillis) {
        history.rewind(
                promise == Kind.Promise.NONE ? 0 : fromMillis, toMillis, threads.nowMillis());
        mirror.allowRefusal();
    }
}
