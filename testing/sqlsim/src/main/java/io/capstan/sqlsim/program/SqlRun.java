package io.capstan.sqlsim.program;

import io.capstan.core.random.Randomness;
import io.capstan.core.transaction.Isolation;
import io.capstan.kernel.protocol.ReplicationOptions;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.TransactionPlan;
import io.capstan.sim.transaction.IsolationCheck;
import io.capstan.sim.world.SimNode;
import io.capstan.sql.error.SqlException;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;

/// What the programs of one run share: its random numbers, its isolation level and its verdicts.
public final class SqlRun {
    /// Their statements end at any point, and must still take effect entirely or not at all.
    private static final double SESSIONS_WITH_TIMEOUT = 0.15;

    /// The others run every statement in their threads.
    private static final double SESSIONS_ON_LOOP = 0.75;

    private static final double SESSIONS_THAT_STAGE = 0.7;

    /// The tables are so small that the others read nearly all of them as one ordinary page.
    private static final double SESSIONS_THAT_ALWAYS_PUSH = 0.4;

    private static final long HOT_NANOS = 700_000_000;

    private final ExternalWorkload.Run run;
    private final Isolation isolation;
    private final Randomness random;
    private final boolean reshards;
    private final boolean threePhase;
    private final boolean stages;
    private List<SimNode> watched = List.of();
    private boolean fillsDisks;
    private long lastNumber = 1_000;

    public SqlRun(
            ExternalWorkload.Run run,
            Isolation isolation,
            Randomness random,
            boolean reshards,
            boolean threePhase,
            boolean stages) {
        this.stages = stages;
        this.threePhase = threePhase;
        this.reshards = reshards;
        this.run = run;
        this.isolation = isolation;
        this.random = random;
    }

    public Randomness random() {
        return random;
    }

    /// Whether the databases split and merge.
    public boolean reshards() {
        return reshards;
    }

    /// Whether most sessions stage even a few writes.
    public boolean stages() {
        return stages;
    }

    /// Unique in the run, and above the keys of all rows that a schema inserts.
    long nextNumber() {
        return ++lastNumber;
    }

    long nowNanos() {
        return run.world().now();
    }

    /// Below `count`, and mostly the same for sessions that begin together.
    int hotIndex(int count) {
        return random.chance(0.2) ? random.below(count) : (int) (nowNanos() / HOT_NANOS % count);
    }

    long clockErrorMillis() {
        return run.config().clockErrorMillis();
    }

    /// Whether the seed has made a replica's queues so short that a few sessions can overload it.
    boolean hasShortQueues() {
        ReplicationOptions options = run.config().replication();
        return options.maxPendingReads() < ReplicationOptions.DEFAULT.maxPendingReads()
                || options.maxUncommittedEntries()
                        < ReplicationOptions.DEFAULT.maxUncommittedEntries();
    }

    /// Whether the cluster only undergoes planned changes.
    boolean hasNoFaults() {
        return FaultKind.parse("none").containsAll(run.config().faultKinds());
    }

    boolean mayFillDisks() {
        return fillsDisks || run.config().faultKinds().contains(FaultKind.FULL_DISK);
    }

    /// For a workload that fills disks itself.
    public void expectFullDisks() {
        fillsDisks = true;
    }

    /// A multi-primary table may lose what only a lost disk had.
    String availableReplication() {
        return mayLoseDisks() ? "quorum" : "multi_primary";
    }

    boolean mayLoseDisks() {
        return Stream.of(
                        FaultKind.WIPE,
                        FaultKind.ROT,
                        FaultKind.STORE_ROT,
                        FaultKind.SHORT_LOG,
                        FaultKind.RESTORE)
                .anyMatch(run.config().faultKinds()::contains);
    }

    void watchDisks() {
        watched = List.copyOf(run.world().nodes());
    }

    /// Whether one was wiped since [#watchDisks], or may have been damaged.
    boolean mayHaveLostDisk() {
        return watched.stream().anyMatch(SimNode::isWiped)
                || Stream.of(FaultKind.ROT, FaultKind.STORE_ROT)
                        .anyMatch(run.config().faultKinds()::contains);
    }

    /// Within a few round trips, ends the process if it `isBusy` still. Its node crashes too, if
    /// the run has crashes.
    void killSoon(SqlProcess process, BooleanSupplier isBusy, CoverageMark mark) {
        run.world()
                .scheduler()
                .at(
                        nowNanos() + random.below(1_000_000L << random.below(7)),
                        () -> {
                            if (!process.isAlive() || !isBusy.getAsBoolean()) return;
                            mark(mark);
                            process.kill(
                                    run.config().faultKinds().contains(FaultKind.CRASH)
                                            && !reshards);
                        });
    }

    boolean isReadCommitted() {
        return isolation == Isolation.READ_COMMITTED;
    }

    public SqlConnection connect(SqlProcess process, String database) {
        var connection =
                new SqlConnection(
                        process, database, nextNumber(), random.nextBoolean(), this::trace);
        if (random.chance(SESSIONS_ON_LOOP)) connection.offeringOnLoop();
        connection.execute(
                "SET default_transaction_isolation = '"
                        + switch (isolation) {
                            case READ_COMMITTED -> "read committed";
                            case SNAPSHOT -> "repeatable read";
                            case SERIALIZABLE -> "serializable";
                        }
                        + "'");
        if (threePhase && random.chance(TransactionPlan.THREE_PHASE_SHARE))
            connection.execute("SET capstan.commit = '3pc'");
        if (stages && random.chance(SESSIONS_THAT_STAGE))
            connection.execute("SET capstan.staging_threshold = " + random.between(1, 5));

        if (random.chance(SESSIONS_THAT_ALWAYS_PUSH))
            connection.execute("SET capstan.pushdown = 'always'");
        if (random.chance(SESSIONS_WITH_TIMEOUT))
            connection.execute(
                    "SET "
                            + random.pick(List.of("statement", "lock"))
                            + "_timeout = "
                            + random.between(100, 1_000));
        return connection;
    }

    void trace(String event) {
        run.world().logEvent(0, event);
    }

    void mark(CoverageMark mark) {
        run.marks().accept(mark);
    }

    public void reportDefect(Throwable failure) {
        String story =
                failure instanceof SqlException sql
                        ? sql.context()
                                + " failed with "
                                + sql.state().code()
                                + ": "
                                + sql.getMessage()
                                + (sql.getCause() == null ? "" : ": " + sql.getCause())
                        : failure + " at " + Stream.of(failure.getStackTrace()).limit(8).toList();
        report(ViolationCollector.DEFECT, story);
    }

    void requireConstraint(boolean holds, Supplier<String> story) {
        if (!holds) report(ViolationCollector.CONSTRAINT, story.get());
    }

    void report(String law, String story) {
        run.violations().report(law, story);
    }

    /// Adds a transaction on lists to the history that is checked for anomalies at the end.
    void record(io.capstan.checker.transaction.Transaction transaction) {
        run.isolation()
                .add(
                        TransactionPlan.Program.LIST_APPEND,
                        IsolationCheck.levelOf(isolation),
                        transaction,
                        false);
    }
}
