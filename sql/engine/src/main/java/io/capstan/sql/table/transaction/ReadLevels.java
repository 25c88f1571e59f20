package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.LevelChoice;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvReplicas;
import io.capstan.sql.store.KvTransaction;
import io.capstan.sql.store.ReadLevel;
import io.capstan.sql.store.ReadSession;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Gives each read of a transaction its consistency level, and each query its [ReadRoute].
///
/// Invariants, for tables with isolation
/// 1. Only a query, or a write to available tables, reads below `linearizable`: before its
///    transaction writes or locks other rows, and never under SERIALIZABLE.
/// 2. Under REPEATABLE READ only the first query can do without a snapshot. Then all do, and none
///    can write.
public final class ReadLevels {
    private static final LevelChoice STRONGEST = LevelChoice.of(Consistency.LINEARIZABLE);
    private static final ReadSession.Receipt FRESH =
            new ReadSession.Receipt(Consistency.LINEARIZABLE, Optional.of(Duration.ZERO));
    private static final Bytes LAST_KEY = Bytes.wrap(new byte[] {-1});

    final PartitionedTransaction store;
    private final SqlTransaction transaction;
    private final Database database;
    private final KvReplicas replicas;
    private final Isolation isolation;
    private final boolean readOnly;
    private @Nullable LevelChoice ofTransaction;
    private final BriefWaits waits;
    private final long startMicros;

    private List<TableDefinition> weakTables = List.of();
    private ReadRoute firstUntried = ReadRoute.NEAREST;
    private ReadRoute route = ReadRoute.LEADERS;
    private @Nullable ReplicaAttempt attempt;
    private boolean hasPastSnapshot;
    private boolean staysAtReplicas;
    private boolean isRouteOfWrite;

    ReadLevels(
            SqlTransaction transaction,
            Database database,
            Isolation isolation,
            boolean readOnly,
            @Nullable LevelChoice choice) {
        this.transaction = transaction;
        this.database = database;
        this.isolation = isolation;
        this.readOnly = readOnly;
        ofTransaction = choice;
        replicas = database.store().replicas();
        waits = new BriefWaits(database);
        startMicros = isolation == Isolation.READ_COMMITTED ? 0 : database.unixMicros();
        store =
                new PartitionedTransaction(
                        begin(
                                isolation == Isolation.SNAPSHOT
                                        && readOnly
                                        && choice != null
                                        && allowsFollowers(choice)));
    }

    private static boolean allowsFollowers(LevelChoice choice) {
        return KvReplicas.FOLLOWER_LEVEL.isAtLeast(choice.first());
    }

    private KvTransaction begin(boolean inThePast) {
        hasPastSnapshot = inThePast;
        Consistency level =
                inThePast
                        ? KvReplicas.FOLLOWER_LEVEL
                        : ofTransaction == null || allowsFollowers(ofTransaction)
                                ? null
                                : ofTransaction.first();
        return database.beginOnStoredKeys(isolation, readOnly, level, waits);
    }

    private void beginAgain(boolean inThePast) {
        transaction.tableLocks.shared.ended(store);
        store.replace(begin(inThePast));
        store.freshness().cover(transaction::readableKeyspaces);
    }

    /// Under READ COMMITTED each statement has its own level, so the setting may change.
    public void choose(@Nullable LevelChoice choice) {
        if (isolation == Isolation.READ_COMMITTED) ofTransaction = choice;
    }

    /// Null if the level is left to the tables.
    private @Nullable LevelChoice chosen() {
        LevelChoice hint = database.reads().hint();
        return hint == null || staysAtReplicas ? ofTransaction : hint;
    }

    /// For tables without isolation.
    public ReadLevel outsideSnapshots() {
        return new ReadLevel(chosen(), database.reads());
    }

    private LevelChoice of(TableDefinition table) {
        LevelChoice chosen = chosen();
        if (chosen != null) return chosen;
        Consistency own = replicas.levelOf(keyspaceOf(table));
        return own instanceof Consistency.Linearizable ? STRONGEST : LevelChoice.of(own);
    }

    /// Whether the table has transactions, and a query accepts less than `linearizable` for it.
    public boolean isWeak(TableDefinition table) {
        return hasSnapshots(table) && !of(table).equals(STRONGEST);
    }

    private static boolean hasSnapshots(TableDefinition table) {
        return table.storage().hasSnapshots();
    }

    private static String keyspaceOf(TableDefinition table) {
        return table.storage().keyspace().name();
    }

    public void beginStatement() {
        firstUntried = ReadRoute.NEAREST;
    }

    void beginAttempt() {
        database.reads().beginStatement();
        if (staysAtReplicas) return;
        if (route == ReadRoute.FOLLOWERS) beginAgain(false);
        route = ReadRoute.LEADERS;
        attempt = null;
        weakTables = List.of();
        isRouteOfWrite = false;
    }

    boolean canSuspend() {
        return route != ReadRoute.FOLLOWERS && !staysAtReplicas;
    }

    /// For a query that is a statement by itself. It `isPlain` if it calls no routine and no
    /// volatile function.
    public void chooseRoute(List<TableDefinition> tables, boolean isPlain) {
        requireHintFits();
        LevelChoice chosen = chosen();
        boolean hasWeak = tables.isEmpty() && chosen != null && !chosen.equals(STRONGEST);
        for (TableDefinition table : tables) hasWeak |= isWeak(table);
        if (hasWeak && !staysAtReplicas && mayBeWeak()) takeRoute(tables, isPlain);
    }

    /// For a statement that writes only available tables. Its triggers or routines `mayReadOthers`
    /// than it names.
    public void chooseRouteOfWrite(List<TableDefinition> tables, BooleanSupplier mayReadOthers) {
        boolean hasWeak = database.isCutOff() && mayReadOthers.getAsBoolean();
        for (TableDefinition table : tables) hasWeak |= isWeak(table);
        isRouteOfWrite = hasWeak && isolation == Isolation.READ_COMMITTED && mayBeWeak();
        if (isRouteOfWrite) takeRoute(tables, false);
    }

    /// A commit may be a part of its statement, and no other route may repeat it.
    void beginCommit() {
        route = ReadRoute.LEADERS;
    }

    /// Deferred triggers read at the leaders.
    public void finishWrite() {
        if (!isRouteOfWrite) return;
        if (attempt != null) attempt.finish();
        attempt = null;
        route = ReadRoute.LEADERS;
    }

    private void takeRoute(List<TableDefinition> tables, boolean isPlain) {
        Invariant.check(
                isolation != Isolation.SERIALIZABLE && !transaction.writesOrLocks(),
                "a transaction that needs its snapshot leaves the leaders");

        LevelChoice chosen = chosen();
        database.waitLimit().requireThread();
        weakTables = tables.stream().filter(this::isWeak).toList();
        boolean mayAvoidLeaders =
                isPlain
                        && isolation == Isolation.READ_COMMITTED
                        && !weakTables.isEmpty()
                        && weakTables.size()
                                == tables.stream().filter(ReadLevels::hasSnapshots).count();
        route =
                Stream.of(ReadRoute.values())
                        .filter(each ->
                                each.compareTo(firstUntried) >= 0 && suits(each, mayAvoidLeaders))
                        .findFirst()
                        .orElseThrow();
        if (route == ReadRoute.FOLLOWERS) beginAgain(true);
        if (route.hasSnapshot()) return;
        attempt = new ReplicaAttempt(database, route);
        attempt.requireCatalog(
                transaction.schema().committed(),
                chosen == null ? Consistency.EVENTUAL : chosen.first());
    }

    private void requireHintFits() {
        LevelChoice hint = database.reads().hint();
        if (hint != null
                && !hint.equals(ofTransaction)
                && !hint.first().equals(Consistency.EVENTUAL)
                && (hasPastSnapshot || staysAtReplicas))
            throw new SqlException(
                            SqlState.ACTIVE_SQL_TRANSACTION,
                            "the snapshot of this transaction may be too old for " + hint)
                    .withHint("Use READ COMMITTED, where each statement has a level of its own.");
    }

    public boolean mayBeWeak() {
        if (!store.hasOnlyRead()
                || !transaction.mayLeaveSnapshot()
                || replicas.equals(KvReplicas.NONE)) return false;
        return isolation == Isolation.READ_COMMITTED
                || (isolation == Isolation.SNAPSHOT
                        && ofTransaction != null
                        && Objects.equals(ofTransaction, chosen()));
    }

    private boolean suits(ReadRoute candidate, boolean mayAvoidLeaders) {
        return switch (candidate) {
            case NEAREST ->
                    mayAvoidLeaders
                            && !lacksLeader()
                            && weakTables.stream().allMatch(this::suitsNearest);
            case FOLLOWERS ->
                    mayAvoidLeaders
                            && !lacksLeader()
                            && readOnly
                            && weakTables.stream()
                                    .allMatch(table ->
                                            allowsFollowers(of(table))
                                                    && !table.storage().isRegional());
            case PROMPT_LEADERS -> !lacksLeader();
            case ANY_REPLICAS, LEADERS -> true;
        };
    }

    /// A follower can seldom prove `causal`, for which it must know of the node's latest moment.
    private boolean suitsNearest(TableDefinition table) {
        return !of(table).first().isAtLeast(Consistency.CAUSAL)
                && table.storage().keyspace().ordered()
                && keyspaceOf(table).equals(keyspaceOf(weakTables.getFirst()))
                && replicas.shardStart(keyspaceOf(table), LAST_KEY).isEmpty();
    }

    private boolean lacksLeader() {
        if (isRouteOfWrite && weakTables.isEmpty()) return true;
        return weakTables.stream()
                .anyMatch(table ->
                        (!table.storage().isRegional() && database.isCutOff())
                                || (!table.storage().isDirectory()
                                        && replicas.isCutOff(keyspaceOf(table))));
    }

    /// Returns whether the statement should start again, on another route.
    public boolean leaveRoute(KvException failure) {
        if (database.reads().isReportingLoss()) return false;
        if (failure.kind() == KvException.Kind.UNAVAILABLE) replicas.suspect(database.keyspace());
        ReadRoute next = route.after(failure).orElse(null);
        if (next == null || staysAtReplicas || !store.hasOnlyRead()) return false;
        if (next == ReadRoute.ANY_REPLICAS)
            weakTables.forEach(table -> replicas.suspect(keyspaceOf(table)));
        firstUntried = next;
        route = ReadRoute.LEADERS;
        beginAgain(false);
        return true;
    }

    /// Runs a read in the snapshot.
    <T extends @Nullable Object> T await(Supplier<T> read) {
        return route != ReadRoute.LEADERS
                        && route.hasSnapshot()
                        && store.hasOnlyRead()
                        && transaction.mayLeaveSnapshot()
                ? waits.limit(read)
                : read.get();
    }

    /// Then the catalog is verified, and the query must compute all its rows before
    /// [#finishAtReplicas].
    public boolean readsAtReplicas() {
        return attempt != null;
    }

    /// Whether the statement waits for the leaders as long as it takes.
    boolean readsAtLeaders() {
        return route == ReadRoute.LEADERS && !hasPastSnapshot;
    }

    boolean readsAtReplicas(TableDefinition table) {
        return attempt != null
                && hasSnapshots(table)
                && (isRouteOfWrite
                        ? isWeak(table)
                        : chosen() != null || weakTables.contains(table));
    }

    public void finishAtReplicas() {
        Objects.requireNonNull(attempt).finish();
        staysAtReplicas = isolation != Isolation.READ_COMMITTED;
    }

    /// For a table with isolation.
    RowStore rows(TableDefinition table) {
        if (readsAtReplicas(table)) return Objects.requireNonNull(attempt).rows(table, of(table));
        database.reads().answered(receiptFor(table));
        return new TransactionalRows(transaction, table);
    }

    private ReadSession.Receipt receiptFor(TableDefinition table) {
        if (isolation == Isolation.READ_COMMITTED && !hasPastSnapshot && weakTables.isEmpty())
            return FRESH;
        Consistency level =
                hasPastSnapshot || weakTables.contains(table)
                        ? of(table).first()
                        : Consistency.LINEARIZABLE;
        return new ReadSession.Receipt(
                transaction.readsThePast() ? Consistency.EVENTUAL : level, snapshotAge());
    }

    private Optional<Duration> snapshotAge() {
        if (transaction.readsThePast()) return Optional.empty();
        Duration atStart = hasPastSnapshot ? KvReplicas.FOLLOWER_LEVEL.staleness() : Duration.ZERO;
        return Optional.of(
                startMicros == 0
                        ? atStart
                        : atStart.plusNanos(
                                1000 * Math.max(0, database.unixMicros() - startMicros)));
    }

    /// Also a write to a table of whole rows reads the others only at their leaders.
    public void beginWrite(List<TableDefinition> tables, boolean callsRoutines) {
        if (attempt != null
                && (callsRoutines || tables.stream().anyMatch(ReadLevels::hasSnapshots)))
            requireSnapshot();
    }

    /// A routine of the query is about to write or lock, so the query starts again at the leaders.
    public void requireSnapshot() {
        if (attempt != null) throw ReplicaRows.refusalOfWrite();
    }
}
