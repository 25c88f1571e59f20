package io.capstan.sqlsim.program;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.fault.Fault;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.world.World;
import io.capstan.sql.error.SqlException;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import io.capstan.sqlstore.SqlTableNames;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Uses a table that belongs to the third node, while other sessions rewrite it and replace a view
/// of it. In a run without faults that node has the only replica, and the program itself cuts it
/// off.
///
/// Laws
/// 1. A statement finds every acknowledged row, and every acknowledged definition of the table.
/// 2. It finds every acknowledged definition of the view, unless a node is cut off.
/// 3. While the node is cut off, a new connection there reads and writes the table, and no rewrite
///    commits.
public final class LoneRegion implements Program {
    /// What a campaign of it must have done at least once.
    public enum Mark implements CoverageMark {
        REGIONAL_TABLE_REWRITTEN
    }

    private static final int PLACE = 3;
    private static final int ROUNDS_ALONE = 8;
    private static final long PAUSE_MILLIS = 700;
    private static final long HEALING_MILLIS = 3_000;
    private static final int MAX_CUTS = 2;

    private final World world;
    private final boolean cutsOff;
    private final Consumer<Consumer<SqlAttempt>> elsewhere;
    private final NumberedWrites rows = new NumberedWrites("regional row");
    private final Set<Long> acknowledged = new TreeSet<>();
    private long tableEdition;
    private long viewEdition;
    private boolean isChanging;
    private boolean mayHaveFence;
    private boolean isCutOff;
    private int cuts;

    public LoneRegion(World world, SqlRun run, Consumer<Consumer<SqlAttempt>> elsewhere) {
        this.elsewhere = elsewhere;
        this.world = world;
        cutsOff = run.hasNoFaults() && !run.reshards();
    }

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE TABLE lone (id bigint PRIMARY KEY, value bigint DEFAULT 0) WITH ("
                        + (cutsOff ? "replicas = 1, placement" : "leader_preference")
                        + " = 'zone=z"
                        + PLACE
                        + "')",
                "CREATE INDEX ON lone (value)",
                view(0));
    }

    private static String view(long edition) {
        return "CREATE OR REPLACE VIEW lone_edition AS SELECT "
                + edition
                + " AS edition, count(*) FROM lone";
    }

    @Override
    public void run(SqlAttempt attempt) {
        if (mayCutOff(attempt)) workAlone(attempt);
        else if (!isChanging && attempt.run.random().chance(0.4)) change(attempt);
        else use(attempt);
    }

    private void change(SqlAttempt attempt) {
        isChanging = true;
        attempt.onOutcome(_ -> isChanging = false);
        long edition = attempt.run.nextNumber();
        if (attempt.run.random().nextBoolean()) {
            attempt.execute(view(edition));
            viewEdition = edition;
            elsewhere.accept(this::use);
            return;
        }
        mayHaveFence = true;
        attempt.execute(
                "ALTER TABLE lone ALTER value TYPE bigint USING value + 0, ALTER value SET DEFAULT "
                        + edition);
        mayHaveFence = false;
        tableEdition = edition;
        elsewhere.accept(this::use);
        attempt.run.mark(Mark.REGIONAL_TABLE_REWRITTEN);
    }

    private void use(SqlAttempt attempt) {
        attempt.execute("BEGIN ISOLATION LEVEL READ COMMITTED");
        readView(attempt);
        attempt.pause();
        Set<Long> missing = new TreeSet<>(acknowledged);
        attempt.execute("SELECT id FROM lone").numbers().forEach(missing::remove);
        if (!missing.isEmpty())
            attempt.run.report(
                    ViolationCollector.LOST_WRITE, "the regional table lacks " + missing);
        long least = tableEdition;
        long id = rows.add(attempt);
        long found =
                attempt.execute("INSERT INTO lone VALUES ($1) RETURNING value", id)
                        .numbers()
                        .getFirst();
        attempt.onCommit(() -> {
            acknowledged.add(id);
            if (found < least)
                attempt.run.report(
                        ViolationCollector.LEVELS,
                        "a row has the default " + found + " after " + least);
        });
    }

    private void readView(SqlAttempt attempt) {
        long least = viewEdition;
        int cutsBefore = isCutOff ? -1 : cuts;
        long found = attempt.execute("TABLE lone_edition").numbers().getFirst();
        if (found < least && cutsOff && cutsBefore == cuts)
            attempt.run.report(
                    ViolationCollector.LEVELS, "the view has edition " + found + " after " + least);
    }

    /// The node needs a replica of the system table and of the catalog, and no schema change may be
    /// half done.
    private boolean mayCutOff(SqlAttempt attempt) {
        SqlProcess process = attempt.connection().process();
        if (!cutsOff || cuts == MAX_CUTS || !process.runsOn(world.node(PLACE))) return false;
        NodeId node = world.node(PLACE).id();
        Map<TableId, String> names = new TreeMap<>();
        SqlTableNames.renamed(process.client(), process.client().tables())
                .forEach(table -> names.put(table.id(), table.name()));
        return process.client().shards().stream()
                        .allMatch(shard ->
                                switch (names.getOrDefault(shard.table(), "system")) {
                                    case "system", "sql.capstan" ->
                                            shard.holders().stream()
                                                    .anyMatch(member -> member.node().equals(node));
                                    case "capstan/public/lone" ->
                                            shard.holders().stream()
                                                    .allMatch(member -> member.node().equals(node));
                                    default -> true;
                                })
                && !isCutOff
                && !isChanging
                && !mayHaveFence
                && cuts < MAX_CUTS;
    }

    private void workAlone(SqlAttempt attempt) {
        SqlProcess process = attempt.connection().process();
        isCutOff = true;
        cuts++;
        long edition = tableEdition;
        int generation = world.generation();
        attempt.run.trace("the region is cut off");
        Runnable heal =
                world.beginOnNetwork(
                        new Fault(world.now(), FaultKind.PARTITION, List.of(PLACE), 0, 0));
        for (int i = 0; i < ROUNDS_ALONE && generation == world.generation(); i++) {
            boolean hasWorked = worksOnNewConnection(attempt.run, process);
            if (generation == world.generation() && (!hasWorked || edition != tableEdition))
                attempt.run.report(
                        ViolationCollector.LIVENESS,
                        hasWorked
                                ? "a table was rewritten without its region"
                                : "a region cannot work alone");
            process.sleep(PAUSE_MILLIS);
        }
        heal.run();
        process.sleep(HEALING_MILLIS);
        isCutOff = false;
    }

    private boolean worksOnNewConnection(SqlRun run, SqlProcess process) {
        try {
            var connection =
                    new SqlConnection(process, "capstan", run.nextNumber(), true, run::trace);
            OperationOutcome outcome = SqlAttempt.run(run, connection, this::use);
            connection.close();
            return outcome == OperationOutcome.OK;
        } catch (SqlException _) {
            return false;
        }
    }

    @Override
    public void audit(SqlAudit audit) {
        rows.check(audit, audit.rows("lone").keySet());
    }
}
