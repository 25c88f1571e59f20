package io.capstan.sim.cache;

import io.capstan.checker.history.Value;
import io.capstan.checker.streaming.StreamingStalenessChecker;
import io.capstan.client.ClientOptions;
import io.capstan.client.ClientRequest;
import io.capstan.client.Requests;
import io.capstan.client.cache.NearCacheCore;
import io.capstan.client.transaction.TransactionPort;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.sim.clock.SimClock;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.workload.ClientLoad;
import io.capstan.sim.workload.SimClient;
import io.capstan.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/// One client reads a few keys through near caches that are too small for all. It writes some keys
/// itself, and another client the rest: puts, puts that expire, and deletions.
///
/// Laws
/// 1. No read is staler than its bound, by the staleness checker and without any allowance for
///    clocks.
/// 2. A cache answers with no row that has expired, or that its client has overwritten.
/// 3. A cache stays within its size.
final class NearCacheLoad implements ClientLoad {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final long MILLI = 1_000_000;
    private static final int KEYS = 4;
    private static final long CACHE_BYTES = 700;
    private static final int OPERATIONS_PER_BURST = 4;

    private final ExternalWorkload.Run run;
    private final World world;
    private final Randomness random;
    private final List<SimClient> clients = new ArrayList<>();
    private final List<NumberedKey> keys = new ArrayList<>();
    private final Map<TableId, NearCacheCore> caches = new TreeMap<>();
    private final StreamingStalenessChecker staleness = new StreamingStalenessChecker(0);
    private final Duration bound;
    private int pending;
    private boolean stopped;
    private long endNanos;

    NearCacheLoad(ExternalWorkload.Run run) {
        this.run = run;
        world = run.world();
        random = new Randomness(run.config().seed()).stream(NearCachePlan.NAME);
        bound = Duration.ofMillis(4 * run.config().clockErrorMillis() + random.between(400, 2_000));
        List<NodeId> nodes = world.contacts();
        for (int i = 0; i < 2; i++)
            clients.add(
                    new SimClient(
                            world,
                            nodes.size() + 1 + i,
                            i + 1L,
                            nodes,
                            random.stream("client" + i),
                            ClientOptions.DEFAULT));
    }

    @Override
    public void addTable(TableSpec spec, TableId id, Guarantees promised) {
        if (caches.size() == 2) return;
        var reader =
                new Reader(
                        world, clients.getFirst(), new TableEntry(id, spec.name(), spec.policy()));
        caches.put(
                id,
                new NearCacheCore(
                        reader,
                        reader,
                        CACHE_BYTES,
                        Duration.ofMillis(run.config().clockErrorMillis())));
        for (int i = 0; i < KEYS; i++)
            keys.add(
                    new NumberedKey(
                            id, Bytes.utf8("k" + i), Math.min(i, 1), spec.has(Trait.IN_MEMORY)));
    }

    private record Reader(World world, SimClient client, TableEntry table)
            implements TransactionPort, NearCacheCore.Context {
        @Override
        public long monotonicNanos() {
            return world.now();
        }

        @Override
        public Duration requestDeadline() {
            return TIMEOUT;
        }

        @Override
        public void submit(ClientRequest request, Consumer<NodeOutcome> then) {
            client.submit(request, then);
        }

        @Override
        public void schedule(Duration delay, Runnable task) {
            world.scheduler().at(world.now() + delay.toNanos(), task);
        }

        @Override
        public void clusterTime(Consumer<HybridTime> then) {
            then.accept(HybridTime.ofMillis(client.clusterMillis()));
        }
    }

    @Override
    public void start(long forNanos) {
        endNanos = world.now() + forNanos;
        caches.values().forEach(NearCacheCore::start);
        for (int i = 0; i < run.config().workload().operations(); i += OPERATIONS_PER_BURST)
            after(random.below(forNanos), this::burst);
    }

    private void after(long nanos, Runnable action) {
        world.scheduler().at(world.now() + nanos, action);
    }

    /// A read races with the write, and another comes just after the bound has passed.
    @Override
    public void burst() {
        if (stopped) return;
        NumberedKey key = random.pick(keys);
        read(key);
        after(random.below(5 * MILLI), () -> read(key));
        after(random.below(200 * MILLI), this::rereadHotKeys);
        if (random.chance(0.5)) write(key);
    }

    @Override
    public void rereadHotKeys() {
        read(random.pick(keys));
    }

    private void write(NumberedKey key) {
        long number = ++key.issued;
        Bytes value = Bytes.utf8(Long.toString(number));
        int kind = random.below(6);
        if (kind < 2) key.lastDeletion = number;
        Operation operation =
                switch (kind) {
                    case 0 -> Requests.delete(key.key);
                    case 1 ->
                            Requests.operation(
                                    List.of(),
                                    List.of(
                                            new Mutation.Put(
                                                    key.key,
                                                    value,
                                                    Bytes.EMPTY,
                                                    new Expiry.After(Duration.ofSeconds(2)))));
                    default -> Requests.put(key.key, value);
                };
        pending++;
        clients.get(key.writer)
                .submit(
                        key.table,
                        ShardId.NONE,
                        Consistency.LINEARIZABLE,
                        operation,
                        TIMEOUT,
                        outcome -> {
                            if (key.writer == 0) cacheOf(key).invalidate(key.key);
                            ended(false, outcome instanceof Outcome.Done);
                            if (!(outcome instanceof Outcome.Done)) return;
                            key.acknowledged = Math.max(key.acknowledged, number);
                            staleness.writeAcknowledged(nameOf(key), number, world.now());
                            read(key);
                            after(bound.toNanos() + MILLI, () -> read(key));
                        });
    }

    private void read(NumberedKey key) {
        if (stopped) return;
        NearCacheCore cache = cacheOf(key);
        long begun = world.now();
        long hits = cache.hits();
        pending++;
        cache.get(
                key.key,
                bound,
                row -> check(key, row, begun, world.now() == begun && cache.hits() > hits),
                _ -> ended(true, false));
        if (cache.obstacle().isPresent())
            run.marks().accept(NearCachePlan.Mark.NEAR_CACHE_FEED_DISTURBED);
        if (cache.bytes() > CACHE_BYTES) report("the cache has " + cache.bytes() + " bytes");
    }

    /// An absent row counts as the latest write that may have left it absent.
    private void check(NumberedKey key, Optional<Row> row, long begunNanos, boolean isHit) {
        ended(true, true);
        long number =
                row.map(its -> Long.parseLong(its.value().utf8()))
                        .orElse(key.isEvictable ? key.issued : key.lastDeletion);
        staleness
                .read(0, nameOf(key), number, begunNanos, bound.toNanos())
                .ifPresent(stale -> report(stale.toString()));
        if (!isHit) return;
        run.marks()
                .accept(
                        row.isPresent()
                                ? NearCachePlan.Mark.NEAR_CACHE_HIT
                                : NearCachePlan.Mark.NEAR_CACHE_HIT_OF_AN_ABSENT_ROW);
        if (number < key.acknowledged)
            run.marks().accept(NearCachePlan.Mark.NEAR_CACHE_HIT_THAT_WAS_STALE);
        if (number < key.acknowledged && key.writer == 0)
            report("the cache has missed its client's own write of " + key.key);
        HybridTime now = HybridTime.ofMillis(SimClock.WALL_AT_ZERO_MILLIS + world.now() / MILLI);
        if (row.filter(its -> its.isExpiredAt(now)).isPresent())
            report("the cache answered with the expired " + row.orElseThrow());
    }

    private void report(String story) {
        run.violations().report(ViolationCollector.LEVELS, story);
    }

    private NearCacheCore cacheOf(NumberedKey key) {
        return Objects.requireNonNull(caches.get(key.table));
    }

    private static Value nameOf(NumberedKey key) {
        return Value.of(key.table + "/" + key.key);
    }

    private void ended(boolean isRead, boolean succeeded) {
        run.counts()
                .transactionEnded(
                        isRead,
                        succeeded ? ClientOperation.Result.OK : ClientOperation.Result.UNKNOWN,
                        --pending > 0);
    }

    @Override
    public void stop() {
        stopped = true;
        caches.values().forEach(NearCacheCore::close);
    }

    @Override
    public boolean isDone() {
        return pending == 0 && (stopped || world.now() >= endNanos);
    }

    @Override
    public void readAllKeys(Runnable done) {
        done.run();
    }
}
