package io.capstan.sim.feed;

import io.capstan.client.ClientOptions;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Query;
import io.capstan.core.time.HybridTime;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.swarm.WorkloadOptions;
import io.capstan.sim.transaction.TransactionLoad;
import io.capstan.sim.workload.ClientLoad;
import io.capstan.sim.workload.SimClient;
import io.capstan.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Bursts of writes to a few keys of two tables, and programs that follow their feeds. At the end
/// every feed must catch up with all writes, and [keep its laws][FeedLog].
final class FeedLoad implements ClientLoad {
    private static final long MILLI = 1_000_000;
    private static final int TABLES = 2;
    private static final int KEYS = 8;
    private static final int PROGRAMS = 4;
    private static final long FIRST_SESSION = 1_000;
    private static final double READS = 0.15;
    private static final double TRANSACTIONS = 0.4;

    private final ExternalWorkload.Run run;
    private final World world;
    private final Randomness random;
    private final int planned;
    private final int pageBytes;
    private final List<SimClient> sessions = new ArrayList<>();
    private final List<FeedWriter> writers = new ArrayList<>();
    private final List<List<KeyVersions>> tables = new ArrayList<>();
    private final List<FeedProgram> programs = new ArrayList<>();
    private int started;
    private int open;
    private boolean stopped;

    FeedLoad(ExternalWorkload.Run run) {
        this.run = run;
        world = run.world();
        random = new Randomness(run.config().seed()).stream(FeedPlan.NAME);
        WorkloadOptions load = run.config().workload();
        planned = Math.ceilDiv(load.operations(), TransactionLoad.OPERATIONS_PER_TRANSACTION);
        pageBytes = random.chance(0.25) ? Query.MAX_BYTES : (int) random.between(1, 200);
        List<NodeId> nodes = world.contacts();
        for (int i = 0; i < load.clients(); i++) {
            int place = run.config().nodes() + 1 + i;
            SimClient session =
                    new SimClient(
                            world,
                            place,
                            FIRST_SESSION + i,
                            nodes,
                            random.stream("session" + i),
                            ClientOptions.DEFAULT);
            sessions.add(session);
            writers.add(
                    new FeedWriter(
                            world, session, Duration.ofMillis(load.deadlineMillis()), random));
        }
    }

    /// Tables that faults create later are not used.
    @Override
    public void addTable(TableSpec spec, TableId id, Guarantees promised) {
        if (tables.size() == TABLES) return;
        TableEntry table = new TableEntry(id, spec.name(), spec.policy());
        tables.add(
                IntStream.range(0, KEYS)
                        .mapToObj(i -> new KeyVersions(run, table, key(i)))
                        .toList());
    }

    private static Bytes key(int number) {
        return Bytes.utf8("k" + number);
    }

    @Override
    public void start(long forNanos) {
        world.setClientsWaiting(() -> open > 0);
        for (int i = 0; i < PROGRAMS; i++) {
            List<KeyVersions> keys = tables.get(i % TABLES);
            SimClient session = sessions.get(i);
            long delay = i < TABLES ? random.below(forNanos / 8) : random.below(forNanos);
            world.scheduler().at(world.now() + delay, () -> watch(keys, session));
        }
        scheduledBurst(world.now(), forNanos);
    }

    private void watch(List<KeyVersions> keys, SimClient session) {
        if (stopped) return;
        FeedOptions options =
                FeedOptions.DEFAULT.withResolvedInterval(
                        Duration.ofMillis(random.between(200, 1_500)));
        if (random.nextBoolean()) options = options.withFirstScan();
        if (random.nextBoolean()) options = options.withPrevious();
        if (random.chance(0.25))
            options = options.withKeys(key(random.below(3)), key(4 + random.below(4)));
        TreeMap<HybridTime, Optional<Bytes>> versions = random.pick(keys).versions;
        if (!versions.isEmpty() && random.chance(0.4)) {
            options = options.withStartTime(random.pick(List.copyOf(versions.keySet())));
            run.marks().accept(FeedPlan.Mark.FEED_STARTED_IN_THE_PAST);
        }
        FeedProgram program = new FeedProgram(run, session, keys, options, pageBytes, random);
        programs.add(program);
        program.start();
    }

    private void scheduledBurst(long startNanos, long forNanos) {
        if (isOver()) return;
        if (started <= planned * (world.now() - startNanos) / forNanos) burst();
        world.scheduler()
                .at(
                        world.now() + random.below(400 * MILLI),
                        () -> scheduledBurst(startNanos, forNanos));
    }

    @Override
    public void burst() {
        for (int i = 0; i < 3 && !isOver() && open < writers.size(); i++) {
            boolean overlaps = open++ > 0;
            boolean reads = random.chance(READS);
            started++;
            Consumer<ClientOperation.Result> then =
                    result -> {
                        open--;
                        run.counts().transactionEnded(reads, result, overlaps);
                    };
            world.scheduler().at(world.now() + random.below(30 * MILLI), () -> act(reads, then));
        }
    }

    private void act(boolean reads, Consumer<ClientOperation.Result> then) {
        FeedWriter writer = random.pick(writers);
        List<KeyVersions> table = random.pick(tables);
        if (reads) writer.read(random.pick(table), then);
        else if (random.chance(TRANSACTIONS)) writer.transact(some(allKeys(), 6), then);
        else writer.write(some(table, table.getFirst().table.policy().shards() == 1 ? 4 : 1), then);
    }

    private List<KeyVersions> some(List<KeyVersions> keys, int most) {
        return IntStream.rangeClosed(0, random.below(most))
                .mapToObj(_ -> random.pick(keys))
                .distinct()
                .toList();
    }

    private List<KeyVersions> allKeys() {
        return tables.stream().flatMap(List::stream).toList();
    }

    @Override
    public Optional<HotKey> hotKey(Randomness choice) {
        KeyVersions key = choice.pick(allKeys());
        return Optional.of(new HotKey(key.table.id(), key.key));
    }

    /// The feeds would show a lost write, however many others follow it.
    @Override
    public void rereadHotKeys() {}

    private boolean isOver() {
        return stopped || started >= planned;
    }

    @Override
    public void stop() {
        stopped = true;
        programs.forEach(FeedProgram::calmDown);
    }

    @Override
    public boolean isDone() {
        return isOver() && open == 0;
    }

    @Override
    public void readAllKeys(Runnable done) {
        List<KeyVersions> unread = new ArrayList<>(allKeys());
        for (KeyVersions key : allKeys())
            readUntilAnswered(
                    key,
                    () -> {
                        unread.remove(key);
                        if (unread.isEmpty()) checkOnceResolved(latestVersion(), done);
                    });
    }

    private void readUntilAnswered(KeyVersions key, Runnable then) {
        random.pick(writers)
                .read(
                        key,
                        result -> {
                            if (result == ClientOperation.Result.OK) then.run();
                            else readUntilAnswered(key, then);
                        });
    }

    /// Later than all writes, so that idle shards must report a time too.
    private HybridTime latestVersion() {
        HybridTime latest = HybridTime.ZERO;
        for (KeyVersions key : allKeys())
            if (!key.versions.isEmpty()) latest = HybridTime.max(latest, key.versions.lastKey());
        return latest.plusMillis(500);
    }

    private void checkOnceResolved(HybridTime time, Runnable done) {
        if (!programs.stream().allMatch(program -> program.hasPassed(time))) {
            world.scheduler().at(world.now() + 100 * MILLI, () -> checkOnceResolved(time, done));
            return;
        }
        programs.forEach(FeedProgram::end);
        programs.forEach(program -> program.log.check());
        allKeys().forEach(KeyVersions::check);
        done.run();
    }
}
