package io.capstan.sqlsim;

import io.capstan.checker.history.OperationOutcome;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.Locality;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.random.Randomness;
import io.capstan.sim.simulation.ExternalWorkload;
import io.capstan.sim.swarm.TableSpec;
import io.capstan.sim.transaction.TransactionLoad;
import io.capstan.sim.workload.ClientLoad;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import io.capstan.sqlsim.program.AvailableCarts;
import io.capstan.sqlsim.program.Bank;
import io.capstan.sqlsim.program.BatchedUpdates;
import io.capstan.sqlsim.program.CachedValues;
import io.capstan.sqlsim.program.ClearedBins;
import io.capstan.sqlsim.program.ConvertedTables;
import io.capstan.sqlsim.program.EventLog;
import io.capstan.sqlsim.program.FreshCounters;
import io.capstan.sqlsim.program.FreshDefinitions;
import io.capstan.sqlsim.program.IndexBuilds;
import io.capstan.sqlsim.program.KeptLocks;
import io.capstan.sqlsim.program.LargeDocuments;
import io.capstan.sqlsim.program.ListAppend;
import io.capstan.sqlsim.program.Loads;
import io.capstan.sqlsim.program.LoneRegion;
import io.capstan.sqlsim.program.ManyRows;
import io.capstan.sqlsim.program.Members;
import io.capstan.sqlsim.program.Migrations;
import io.capstan.sqlsim.program.MovingKeys;
import io.capstan.sqlsim.program.NearestPoints;
import io.capstan.sqlsim.program.ObjectPrograms;
import io.capstan.sqlsim.program.ParentsAndChildren;
import io.capstan.sqlsim.program.Program;
import io.capstan.sqlsim.program.Rebucketing;
import io.capstan.sqlsim.program.Refills;
import io.capstan.sqlsim.program.ReplicatedTables;
import io.capstan.sqlsim.program.Restores;
import io.capstan.sqlsim.program.Seats;
import io.capstan.sqlsim.program.SequenceValues;
import io.capstan.sqlsim.program.SessionPrograms;
import io.capstan.sqlsim.program.Splits;
import io.capstan.sqlsim.program.SqlAttempt;
import io.capstan.sqlsim.program.SqlAudit;
import io.capstan.sqlsim.program.SqlRun;
import io.capstan.sqlsim.program.StatementPairs;
import io.capstan.sqlsim.program.Tenants;
import io.capstan.sqlsim.program.Trails;
import io.capstan.sqlsim.program.TravellingUsers;
import io.capstan.sqlsim.program.Votes;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// Bursts of SQL transactions. In each, a few sessions run the same program, and often another one
/// migrates a table of that program. Beside them an operator restores a second database.
final class SqlLoad implements ClientLoad {
    static final String DATABASE = "capstan";

    private static final long MILLI = 1_000_000;
    private static final int SESSIONS_PER_BURST = 3;
    private static final double BURSTS_WITH_MIGRATION = 0.6;
    private static final double BURSTS_WITH_AUDIT = 0.15;
    private static final double BURSTS_ON_TENANTS = 0.4;
    private static final double BURSTS_ON_MANY_ROWS = 0.3;
    private static final double BURSTS_ON_LOADS = 0.4;
    private static final double BURSTS_ON_COUNTERS = 0.7;

    /// The other changes of shards are those of any table.
    private static final double CHANGES_OF_PARTITIONS = 0.7;

    private static final double RUNS_WITH_POLICIES = 0.3;

    /// Enough for the replay of every batch, and for anti-entropy.
    static final long HEALING_MILLIS = 20_000;

    /// How often an application tries a transaction that fails.
    private static final int MAX_ATTEMPTS = 4;

    private final ExternalWorkload.Run simulation;
    private final World world;
    private final SqlRun run;
    private final Randomness random;
    private final SqlNodes nodes;
    private final List<Program> programs =
            new ArrayList<>(
                    List.of(
                            new Bank(),
                            new ListAppend(),
                            new MovingKeys(),
                            new ParentsAndChildren(),
                            new EventLog(),
                            new Seats(),
                            new IndexBuilds(false),
                            new SequenceValues()));
    private final Optional<Tenants> tenants;
    private final Restores restores;
    private final Splits splits;
    private final boolean changesPolicies;
    private final boolean needsNewestVersion;
    private final boolean checksFreshness;
    private final boolean checksLevels;
    private final boolean hasBuckets;
    private final boolean buildsIndexes;
    private final boolean checksService;
    private final boolean hasAvailableTables;
    private final int planned;
    private int tables;
    private int started;
    private int busySessions;
    private boolean isRestoring;
    private boolean isSplitting;
    private boolean isWritingNote;
    private boolean isMigrating;
    private boolean ready;
    private boolean stopped;

    SqlLoad(ExternalWorkload.Run simulation, SqlRun run, SqlPlan plan) {
        boolean hasDirectories = plan.hasDirectories();
        SqlPlan.Programs chosen = plan.programs();
        this.simulation = simulation;
        this.run = run;
        world = simulation.world();
        random = run.random();
        nodes = new SqlNodes(world, run, run::reportDefect);
        checksFreshness = chosen.hasCounters() || chosen == SqlPlan.Programs.LOOKUPS;

        hasBuckets = chosen == SqlPlan.Programs.BUCKETS;
        buildsIndexes = chosen == SqlPlan.Programs.INDEXES;
        changesPolicies = random.chance(RUNS_WITH_POLICIES) && !checksFreshness && !hasBuckets;
        tenants = hasDirectories ? Optional.of(new Tenants()) : Optional.empty();
        checksService = chosen == SqlPlan.Programs.SERVICE;
        checksLevels = chosen == SqlPlan.Programs.LEVELS;
        hasAvailableTables =
                chosen == SqlPlan.Programs.AVAILABLE
                        || chosen == SqlPlan.Programs.CONFLICTS
                        || checksLevels;
        needsNewestVersion =
                hasDirectories
                        || hasAvailableTables
                        || checksFreshness
                        || chosen == SqlPlan.Programs.VALUES
                        || chosen == SqlPlan.Programs.SEQUENCES
                        || buildsIndexes
                        || chosen == SqlPlan.Programs.BATCHES
                        || hasBuckets
                        || chosen == SqlPlan.Programs.REPLICATION
                        || chosen == SqlPlan.Programs.VECTORS
                        || chosen == SqlPlan.Programs.OBJECTS;
        if (checksLevels && !plan.hasOperator())
            world.setLocalities(place -> new Locality("", "z" + place));
        if (chosen != SqlPlan.Programs.USUAL) {
            List<Program> besideBank =
                    programs.stream()
                            .skip(1)
                            .filter(each ->
                                    !(each instanceof Seats || each instanceof SequenceValues))
                            .toList();
            programs.subList(1, programs.size()).clear();
            programs.addAll(
                    switch (chosen) {
                        case USUAL, CONSTRAINTS, TENTATIVE -> List.of();
                        case SESSIONS -> SessionPrograms.all();
                        case CONVERSIONS -> List.of(new ConvertedTables());
                        case AVAILABLE -> List.of(new Votes(run), new AvailableCarts(run));
                        case CONFLICTS -> List.of(new StatementPairs(run), new Trails(run));
                        case LOOKUPS -> List.of(new Members());
                        case DROPS -> List.of(new ClearedBins(run));
                        case VALUES -> List.of(new LargeDocuments());
                        case LOCKS -> List.of(new KeptLocks());
                        case INDEXES -> List.of(new IndexBuilds(true), new Loads(), new Refills());
                        case SEQUENCES -> List.of(new CachedValues());
                        case REPLICATION -> List.of(new ReplicatedTables(run, plan.hasOperator()));
                        case VECTORS -> List.of(new NearestPoints());
                        case BATCHES -> List.of(new BatchedUpdates());
                        case BUCKETS ->
                                List.of(
                                        random.pick(besideBank),
                                        random.pick(List.of(new Members(), new Seats())),
                                        new Rebucketing());
                        case FRESH ->
                                List.of(
                                        new FreshCounters(
                                                random.nextBoolean(), plan.hasOperator()));
                        case DEFINITIONS ->
                                List.of(
                                        new FreshCounters(random.nextBoolean(), plan.hasOperator()),
                                        new FreshDefinitions());
                        case LEVELS ->
                                List.of(
                                        new TravellingUsers(this::followAtOnce),
                                        new LoneRegion(world, run, this::followAtOnce));
                        case SERVICE -> List.of(new ListAppend());
                        case OBJECTS -> ObjectPrograms.all();
                    });
        }
        tenants.ifPresent(programs::add);
        if (run.stages()) programs.add(new ManyRows());
        restores = new Restores(run, changesPolicies, hasDirectories);
        splits =
                new Splits(
                        run,
                        DATABASE,
                        programs.stream()
                                .flatMap(program -> program.migratedTables().stream())
                                .toList());
        planned =
                Math.ceilDiv(
                        simulation.config().workload().operations(),
                        TransactionLoad.OPERATIONS_PER_TRANSACTION);
    }

    /// Creates the SQL tables once both databases exist.
    @Override
    public void addTable(TableSpec table, TableId id, Guarantees promised) {
        if (!KeyspaceNames.belongsToSql(table.name()) || ++tables != 2) return;
        nodes.watch();
        nodes.repeatUntilTrue(
                process ->
                        createSchema(
                                        process,
                                        DATABASE,
                                        programs.stream()
                                                .flatMap(program -> program.schema().stream())
                                                .toList())
                                && createSchema(process, Restores.DATABASE, restoredSchema())
                                && tenants.map(its -> its.locate(process)).orElse(true),
                () -> ready = true);
    }

    private List<String> restoredSchema() {
        List<String> schema = new ArrayList<>(restores.schema());
        if (hasBuckets && tenants.isEmpty()) schema.add(Rebucketing.SPREAD_ALL);
        return schema;
    }

    private boolean createSchema(SqlProcess process, String database, List<String> statements) {
        return commits(
                process,
                database,
                attempt -> {
                    // A new cluster raises its version only after a while.
                    if (needsNewestVersion) attempt.allow(SqlState.FEATURE_NOT_SUPPORTED);
                    attempt.execute(
                            hasAvailableTables ? "BEGIN ISOLATION LEVEL READ COMMITTED" : "BEGIN");
                    attempt.execute("DROP SCHEMA public CASCADE");
                    attempt.execute("CREATE SCHEMA public");
                    statements.forEach(attempt::execute);
                });
    }

    /// Even without faults a try may fail, by the short statement timeout of some sessions.
    private void commit(SqlProcess process, String database, Consumer<SqlAttempt> statements) {
        while (!commits(process, database, statements)) process.sleep(10);
    }

    private boolean commits(SqlProcess process, String database, Consumer<SqlAttempt> statements) {
        SqlConnection connection = run.connect(process, database);
        OperationOutcome outcome = SqlAttempt.run(run, connection, statements);
        connection.close();
        return outcome == OperationOutcome.OK;
    }

    @Override
    public boolean isReady() {
        return ready;
    }

    @Override
    public void start(long forNanos) {
        world.setClientsWaiting(() -> busySessions > 0);
        if (checksFreshness || checksLevels) spreadClocksAndSlowLinks();
        scheduledBurst(world.now(), forNanos);
    }

    /// Every frame carries its sender's clock, so a slow clock shows only behind a slow link.
    private void spreadClocksAndSlowLinks() {
        long errorMillis = simulation.config().clockErrorMillis();
        for (SimNode node : world.nodes()) {
            node.clock().setOffset(random.nextBoolean() ? errorMillis : -errorMillis);
            long delayNanos = random.nextBoolean() ? 0 : random.below(40 * MILLI);
            for (SimNode from : world.nodes())
                if (from.place() != node.place())
                    world.network().delayUntilHealed(from.place(), node.place(), delayNanos);
        }
    }

    private void scheduledBurst(long startNanos, long forNanos) {
        if (isOver()) return;
        if (started <= planned * (world.now() - startNanos) / forNanos) burst();
        if (isRestoring && !isWritingNote) {
            isWritingNote = true;
            nodes.onAnyNode(restores::writeNote, () -> isWritingNote = false);
        }
        if (run.reshards() && !isSplitting) {
            isSplitting = true;
            nodes.onAnyNode(splits::work, () -> isSplitting = false);
        }
        if (!isRestoring) {
            isRestoring = true;
            nodes.onAnyNode(restores::work, () -> isRestoring = false);
        }
        world.scheduler()
                .at(
                        world.now() + random.below(200 * MILLI),
                        () -> scheduledBurst(startNanos, forNanos));
    }

    @Override
    public void burst() {
        Program program = nextProgram();
        for (int i = 0; i < SESSIONS_PER_BURST; i++) startSession(false, program::run, () -> {});
        if (!isMigrating
                && !program.migratedTables().isEmpty()
                && random.chance(BURSTS_WITH_MIGRATION)) {
            isMigrating = true;
            startSession(
                    false,
                    new Migrations(program.migratedTables(), changesPolicies)::run,
                    () -> isMigrating = false);
        }
        if (random.chance(BURSTS_WITH_AUDIT)) rereadHotKeys();
    }

    /// Then some tables have no snapshots at times.
    private boolean convertsTables() {
        return programs.get(1) instanceof ConvertedTables;
    }

    private Program nextProgram() {
        if (hasAvailableTables && random.chance(BURSTS_ON_COUNTERS))
            return random.pick(programs.subList(1, 3));
        if (buildsIndexes && random.chance(BURSTS_ON_LOADS)) return programs.getLast();
        if (convertsTables()
                || buildsIndexes
                || programs.get(1) instanceof ClearedBins
                || programs.get(1) instanceof ReplicatedTables
                || programs.get(1) instanceof LargeDocuments) return programs.get(1);
        if (checksFreshness && tenants.isEmpty() && random.chance(BURSTS_ON_COUNTERS))
            return programs.size() == 2
                    ? programs.getLast()
                    : random.pick(programs.subList(1, programs.size()));
        return tenants.isPresent() && random.chance(BURSTS_ON_TENANTS)
                ? tenants.get()
                : anyProgram();
    }

    private Program anyProgram() {
        return run.stages() && random.chance(BURSTS_ON_MANY_ROWS)
                ? programs.getLast()
                : random.pick(programs);
    }

    @Override
    public void rereadHotKeys() {
        Program program = anyProgram();
        boolean isLinearizable = random.chance(0.3) && !hasAvailableTables;
        startSession(
                true,
                attempt -> {
                    var audit = new SqlAudit(attempt, isLinearizable);
                    program.audit(audit);
                    if (random.chance(0.2) && !convertsTables()) audit.checkDatabase();
                },
                () -> {});
    }

    private void startSession(boolean onlyReads, Consumer<SqlAttempt> statements, Runnable then) {
        if (isOver() || busySessions >= 2 * simulation.config().workload().clients()) {
            then.run();
            return;
        }
        boolean overlaps = busySessions++ > 0;
        started++;
        transact(
                statements,
                MAX_ATTEMPTS,
                outcome -> {
                    busySessions--;
                    simulation
                            .counts()
                            .transactionEnded(
                                    onlyReads, TransactionLoad.resultOf(outcome), overlaps);
                    then.run();
                });
    }

    /// Runs a further transaction through any node, before news can have got there.
    private void followAtOnce(Consumer<SqlAttempt> statements) {
        if (stopped || busySessions == 0) return;
        busySessions++;
        world.scheduler()
                .at(
                        world.now(),
                        () ->
                                nodes.onAnyNode(
                                        process -> {
                                            var _ = nodes.transact(process, statements);
                                        },
                                        () -> busySessions--));
    }

    /// Like an application, it tries again through any node. Each try writes other numbers.
    private void transact(
            Consumer<SqlAttempt> statements, int attemptsLeft, Consumer<OperationOutcome> then) {
        OperationOutcome[] outcome = {OperationOutcome.FAIL};
        Runnable next =
                () -> {
                    if (outcome[0] == OperationOutcome.FAIL && attemptsLeft > 1)
                        transact(statements, attemptsLeft - 1, then);
                    else then.accept(outcome[0]);
                };
        world.scheduler()
                .at(
                        world.now() + random.below(100 * MILLI),
                        () ->
                                nodes.onAnyNode(
                                        process -> outcome[0] = nodes.transact(process, statements),
                                        next));
    }

    @Override
    public Optional<HotKey> hotKey(Randomness chooser) {
        return tenants.filter(_ -> chooser.chance(CHANGES_OF_PARTITIONS))
                .flatMap(its -> its.anyPartition(chooser));
    }

    private boolean isOver() {
        return stopped || started >= planned;
    }

    @Override
    public void stop() {
        stopped = true;
    }

    @Override
    public boolean isDone() {
        return isOver() && busySessions == 0 && !isRestoring && !isWritingNote && !isSplitting;
    }

    @Override
    public void readAllKeys(Runnable done) {
        if (!checksService) {
            auditEverything(done);
            return;
        }
        var fault = new LastingFault(simulation, run, nodes, programs.getFirst());
        nodes.repeatUntilTrue(
                process -> commits(process, DATABASE, this::splitAccounts),
                () -> fault.start(() -> auditEverything(done)));
    }

    private void splitAccounts(SqlAttempt attempt) {
        try {
            attempt.execute(LastingFault.SPLIT_ACCOUNTS);
        } catch (SqlException refusal) {
            // A migration may have hashed the table, over two shards.
            if (!changesPolicies || refusal.state() != SqlState.FEATURE_NOT_SUPPORTED)
                throw refusal;
        }
    }

    /// Finishes what is half done and audits everything. Before that each program commits once
    /// more, which shows that nothing stays locked, and the cleaner must reach its end.
    private void auditEverything(Runnable done) {
        nodes.repeatUntilTrue(
                process -> {
                    restores.restoreIfNeeded(process);
                    nodes.stopBreakingCalls();
                    while (!nodes.stopCleaners()) process.sleep(100);
                    for (Program program : programs) commit(process, DATABASE, program::run);
                    for (Program program : programs)
                        for (String sql : program.lastStatements())
                            commit(process, DATABASE, attempt -> attempt.execute(sql));
                    if (programs.get(1) instanceof ReplicatedTables replicated)
                        commit(process, DATABASE, replicated::catchUp);
                    if (hasAvailableTables && !auditHealed(process)) return false;
                    for (String database : List.of(DATABASE, Restores.DATABASE))
                        commit(process, database, attempt -> attempt.execute("VACUUM ANALYZE"));
                    commit(
                            process,
                            DATABASE,
                            attempt -> {
                                var audit = new SqlAudit(attempt, !hasAvailableTables);
                                audit.checkDatabase();
                                audit.checkStatistics();
                                programs.forEach(program -> program.audit(audit));
                            });
                    return commits(
                            process,
                            Restores.DATABASE,
                            attempt -> restores.audit(new SqlAudit(attempt, true)));
                },
                () -> {
                    close();
                    done.run();
                });
    }

    private boolean auditHealed(SqlProcess process) {
        process.sleep(HEALING_MILLIS);
        return commits(
                process,
                DATABASE,
                attempt -> {
                    var audit = new SqlAudit(attempt, false);
                    programs.forEach(program -> program.auditHealed(audit));
                });
    }

    @Override
    public void close() {
        nodes.close();
    }
}
