package io.capstan.sim.program;

import io.capstan.client.ClientOptions;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.recording.operation.ClientOperation;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.workload.ClientLoad;
import io.capstan.sim.workload.SimClient;
import io.capstan.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Bursts of programs, deadlines and transactions that append to the lists of a few partitions, and
/// of queries that read them. [ListHistory] has the laws.
final class ProgramLoad implements ClientLoad {
    private static final long MILLI = 1_000_000;
    private static final int PARTITIONS = 4;
    private static final long FIRST_SESSION = 1_000;

    private final ExternalWorkload.Run run;
    private final World world;
    private final Randomness random;
    private final int planned;
    private final List<ListClient> clients = new ArrayList<>();
    private final List<ListHistory> lists = new ArrayList<>();
    private TableId table = TableId.SYSTEM;
    private int started;
    private int open;
    private boolean stopped;

    ProgramLoad(ExternalWorkload.Run run) {
        this.run = run;
        world = run.world();
        random = new Randomness(run.config().seed()).stream(ProgramsPlan.NAME);
        planned = run.config().workload().operations();
        for (int i = 0; i < PARTITIONS; i++)
            lists.add(new ListHistory(run, Bytes.ofLong(random.nextLong())));
    }

    /// Tables that faults create later are not used.
    @Override
    public void addTable(TableSpec spec, TableId id, Guarantees promised) {
        if (!clients.isEmpty()) return;
        table = id;
        List<NodeId> nodes = world.contacts();
        for (int i = 0; i < run.config().workload().clients(); i++) {
            var session =
                    new SimClient(
                            world,
                            run.config().nodes() + 1 + i,
                            FIRST_SESSION + i,
                            nodes,
                            random.stream("session" + i),
                            ClientOptions.DEFAULT);
            clients.add(
                    new ListClient(
                            run, session, new TableEntry(id, spec.name(), spec.policy()), random));
        }
    }

    @Override
    public void start(long forNanos) {
        world.setClientsWaiting(() -> open > 0);
        scheduledBurst(world.now(), forNanos);
    }

    private void scheduledBurst(long startNanos, long forNanos) {
        if (isOver()) return;
        if (started <= planned * (world.now() - startNanos) / forNanos) burst();
        world.scheduler()
                .at(
                        world.now() + random.below(300 * MILLI),
                        () -> scheduledBurst(startNanos, forNanos));
    }

    @Override
    public void burst() {
        ListHistory hot = random.pick(lists);
        for (int i = 0; i < 5 && !isOver() && open < 2 * clients.size(); i++) {
            boolean overlaps = open++ > 0;
            boolean reads = random.chance(0.25);
            long number = ++started;
            Consumer<ClientOperation.Result> then =
                    result -> {
                        open--;
                        run.counts().transactionEnded(reads, result, overlaps);
                    };
            world.scheduler()
                    .at(
                            world.now() + random.below(20 * MILLI),
                            () -> act(hot, number, reads, then));
        }
    }

    private void act(
            ListHistory list, long number, boolean reads, Consumer<ClientOperation.Result> then) {
        ListClient client = random.pick(clients);
        Consumer<NodeOutcome> ended = outcome -> then.accept(ListClient.resultOf(outcome));
        if (reads) client.read(list, random.chance(0.4), ended);
        else if (random.chance(0.3))
            client.transact(Stream.of(list, random.pick(lists)).distinct().toList(), number, then);
        else if (random.chance(0.2)) client.appendLater(list, number, ended);
        else if (random.chance(0.1))
            list.takeDeadlineToCancel()
                    .ifPresentOrElse(
                            set -> client.cancel(list, set, ended),
                            () -> client.append(list, number, ended));
        else client.append(list, number, ended);
    }

    @Override
    public Optional<HotKey> hotKey(Randomness choice) {
        Bytes partition = choice.pick(lists).partition;
        return Optional.of(
                new HotKey(
                        table, choice.chance(0.8) ? partition : ListPrograms.lengthKey(partition)));
    }

    /// A list would show a lost write, however many others follow it.
    @Override
    public void rereadHotKeys() {}

    private boolean isOver() {
        return stopped || started >= planned;
    }

    @Override
    public void stop() {
        stopped = true;
    }

    @Override
    public boolean isDone() {
        return isOver() && open == 0;
    }

    /// A deadline that never runs keeps this from ending, which violates `liveness`.
    @Override
    public void readAllKeys(Runnable done) {
        readFrom(0, done);
    }

    private void readFrom(int number, Runnable done) {
        if (number == lists.size()) {
            done.run();
            return;
        }
        ListHistory list = lists.get(number);
        random.pick(clients)
                .read(
                        list,
                        false,
                        outcome -> {
                            if (outcome instanceof Outcome.Done && list.hasRunAllDeadlines())
                                readFrom(number + 1, done);
                            else
                                world.scheduler()
                                        .at(
                                                world.now() + 300 * MILLI,
                                                () -> readFrom(number, done));
                        });
    }
}
