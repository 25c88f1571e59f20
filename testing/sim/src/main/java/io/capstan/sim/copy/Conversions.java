package io.capstan.sim.copy;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableCopy;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.ControlJob;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.job.Jobs;
import io.capstan.sim.copy.CopyPlan.Mark;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.CampaignOverrides;
import io.capstan.sim.workload.SimClient;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/// An operator who copies a table to one policy after another, and at times pauses or cancels a
/// copy, or splits one of its tables. A copy that has begun must end once the faults have, and not
/// fail.
final class Conversions {

    private static final long PAUSE_NANOS = 150_000_000;
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    /// Each policy names all options that another one of its protocol changes.
    private static final List<String> LINEARIZABLE =
            List.of(
                    "replication=raft,consistency=linearizable",
                    "replication=raft,consistency=linearizable,partitioning=range",
                    "replication=paxos,consistency=linearizable",
                    "replication=primary_backup,ack=sync,consistency=linearizable",
                    "replication=quorum,conflict=lww,consistency=linearizable,"
                            + "sloppy=off,conditional=off,read_quorum=majority,write_quorum=majority",
                    "replication=quorum,conflict=lww,consistency=linearizable,"
                            + "conditional=on,sloppy=off,read_quorum=majority,write_quorum=majority");

    private static final List<String> ANY =
            List.of(
                    "replication=raft,consistency=linearizable",
                    "replication=paxos,consistency=linearizable,partitioning=range",
                    "replication=quorum,conflict=lww,consistency=eventual,"
                            + "sloppy=off,conditional=off,read_quorum=majority,write_quorum=majority",
                    "replication=quorum,conflict=lww,consistency=eventual,"
                            + "read_quorum=one,write_quorum=one,sloppy=off,conditional=off",
                    "replication=quorum,conflict=lww,consistency=eventual,"
                            + "sloppy=on,conditional=off,read_quorum=majority,write_quorum=majority",
                    "replication=multi_primary,conflict=lww,consistency=eventual");

    private final ExternalWorkload.Run run;
    private final SimClient client;
    private final Randomness random;
    private final List<String> policies;
    private final Consumer<TableEntry> onTable;
    private Catalog catalog = new Catalog();
    private boolean stopped;
    private boolean done;

    /// `onTable` gets the table that has the name, after each reading of the catalog.
    Conversions(
            ExternalWorkload.Run run,
            SimClient client,
            boolean staysLinearizable,
            Consumer<TableEntry> onTable) {
        this.run = run;
        this.client = client;
        this.onTable = onTable;
        random = new Randomness(run.config().seed()).stream("conversions");
        policies = staysLinearizable ? LINEARIZABLE : ANY;
    }

    void start() {
        Query all = new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, Query.MAX_ROWS, Bytes.EMPTY);
        client.submit(
                TableId.SYSTEM,
                ShardId.SYSTEM,
                Consistency.LINEARIZABLE,
                all,
                TIMEOUT,
                outcome -> {
                    if (!(outcome instanceof Outcome.Done read
                            && read.result() instanceof Result.Rows found)) {
                        continueLater();
                        return;
                    }
                    SortedMap<Bytes, Bytes> rows = new TreeMap<>();
                    found.rows().forEach(row -> rows.put(row.key(), row.value()));
                    catalog = new Catalog();
                    catalog.replaceAll(rows, 1);
                    step(catalog.table(CopyPlan.COPIED).orElseThrow());
                });
    }

    void stop() {
        stopped = true;
    }

    boolean isDone() {
        return done;
    }

    private void continueLater() {
        run.world().scheduler().at(run.world().now() + PAUSE_NANOS, this::start);
    }

    private void step(TableEntry table) {
        onTable.accept(table);
        catalog.copies().leadingTo(table.id()).forEach(this::observe);
        Optional<TableCopy> running = catalog.copies().runningFrom(table.id());
        Optional<NodeId> lost =
                catalog.nodes().stream()
                        .map(NodeEntry::id)
                        .filter(node ->
                                run.world().nodeOf(node).isEmpty()
                                        && catalog.shardsOn(node).isEmpty())
                        .findFirst();
        // A switch waits for a lost node until it is removed, also if its replicas were moved by
        // hand.
        if (lost.isPresent() && catalog.jobOn(lost.get()).isEmpty() && random.nextBoolean())
            request(new AdminOperation.RemoveNode(lost.get()));
        else if (running.isPresent()) disturb(running.get());
        else if (stopped) done = true;
        else request(new AdminOperation.CopyTable(table.id(), table.name(), nextOptions()));
    }

    private SortedMap<String, String> nextOptions() {
        SortedMap<String, String> options = CampaignOverrides.parseOptions(random.pick(policies));
        if (options.putIfAbsent("partitioning", "hash") == null)
            options.put("shards", Integer.toString(1 + random.below(3)));
        return options;
    }

    private void disturb(TableCopy copy) {
        Job job = Jobs.byId(catalog, copy.job()).orElseThrow();
        TableId either = (random.nextBoolean() ? copy.source() : copy.target()).id();
        if (job.detail().contains("gave up")) run.marks().accept(Mark.FENCE_LIFTED);
        if (catalog.intents().stream().anyMatch(intent -> intent.table().equals(either)))
            run.marks().accept(Mark.SPLIT_DURING_COPY);
        double draw = stopped ? 1 : random.nextDouble();
        if (job.state() == Job.State.PAUSED) {
            run.marks().accept(Mark.COPY_PAUSED);
            request(new ControlJob(job.id(), ControlJob.Action.RESUME));
        } else if (draw < 0.03) request(new ControlJob(job.id(), ControlJob.Action.CANCEL));
        else if (draw < 0.06) request(new ControlJob(job.id(), ControlJob.Action.PAUSE));
        else if (draw < 0.1)
            request(new AdminOperation.SplitTable(either, Bytes.utf8("k" + random.below(10))));
        else continueLater();
    }

    private void observe(TableCopy copy) {
        Jobs.byId(catalog, copy.job())
                .filter(job -> job.state() == Job.State.FAILED)
                .ifPresent(job ->
                        run.violations()
                                .report(ViolationCollector.LIVENESS, "a copy has failed: " + job));
        if (copy.stage() == TableCopy.Stage.CANCELLED) run.marks().accept(Mark.COPY_CANCELLED);
        if (copy.isRunning()) return;
        TableEntry unused =
                copy.stage() == TableCopy.Stage.SWITCHED ? copy.source() : copy.target();
        if (!catalog.shardsOf(unused.id()).isEmpty())
            run.violations()
                    .report(
                            ViolationCollector.BOUNDS,
                            copy + " has left the shards of " + unused.id());
        if (copy.stage() != TableCopy.Stage.SWITCHED) return;
        boolean toLog = copy.target().policy().has(Trait.ONE_ORDER);
        if (copy.source().policy().has(Trait.ONE_ORDER))
            run.marks().accept(toLog ? Mark.LOG_TO_LOG : Mark.LOG_TO_LEADERLESS);
        else run.marks().accept(toLog ? Mark.LEADERLESS_TO_LOG : Mark.LEADERLESS_TO_LEADERLESS);
    }

    /// Whatever the outcome is, the next step looks at the catalog again.
    private void request(AdminOperation operation) {
        run.world().logEvent(0, "requests " + operation);
        client.submit(
                TableId.SYSTEM,
                ShardId.NONE,
                Consistency.LINEARIZABLE,
                operation,
                TIMEOUT,
                _ -> continueLater());
    }
}
