package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.TableVersionRow;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvReplicas;
import io.capstan.sql.store.KvTransaction;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Verifies the schema of a statement without the catalog's leader, where that is possible.
/// Otherwise [SchemaChecks] does.
///
/// | the statement uses | the catalog is verified | its tables are verified |
/// | --- | --- | --- |
/// | regional tables | by the node's [lease][CatalogLeases] | at their own shards, with the first read |
/// | tables without isolation | by the lease | not at all |
/// | no stored table | at the leader, or at any replica if that is silent | |
/// | any other table | in its snapshot | |
public final class LocalChecks {
    private static final List<Bytes> NO_ROW = List.of(StorageKeys.prefix(0));

    /// After so many, a transaction asks another region instead of starting a statement again.
    private static final int MAX_RESTARTS = 4;

    private final Database database;
    private final KvTransaction store;
    private final SchemaChecks checks;
    private final TransactionCatalog schema;
    private final TableLocks locks;
    private final CatalogLeases leases;
    private final boolean hasStatementSnapshots;

    /// The regional keyspaces of the transaction, each with the key that it has used last.
    private final Map<String, Bytes> lastKeys = new TreeMap<>();

    private boolean hasUsedCentral;
    private int restarts;

    private final List<TableVersionRow> regional = new ArrayList<>();
    private final List<TableVersionRow> verified = new ArrayList<>();
    private boolean usesCentral;
    private boolean usesLocal;
    private boolean isAnnounced;
    private boolean callsRoutines;
    private boolean isCatalogVerified;

    LocalChecks(
            Database database,
            KvTransaction store,
            SchemaChecks checks,
            TransactionCatalog schema,
            TableLocks locks,
            boolean hasStatementSnapshots) {
        this.database = database;
        this.store = store;
        this.checks = checks;
        this.schema = schema;
        this.locks = locks;
        this.hasStatementSnapshots = hasStatementSnapshots;
        leases = new CatalogLeases(database);
    }

    void beginStatement() {
        regional.clear();
        usesCentral = false;
        usesLocal = false;
        isAnnounced = false;
        callsRoutines = false;
        beginSnapshot();
    }

    void beginSnapshot() {
        verified.clear();
        isCatalogVerified = false;
    }

    /// The statement is a query or changes rows, and names its tables before it reads.
    public void announce(boolean withRoutines) {
        isAnnounced = true;
        callsRoutines |= withRoutines;
    }

    public void use(TableDefinition table) {
        if (table.storage().isRegional()) {
            usesLocal = true;
            TableVersionRow row = TableVersionRow.of(table);
            if (!regional.contains(row)) regional.add(row);
            lastKeys.putIfAbsent(row.keyspace(), NO_ROW.getFirst());
        } else if (!table.storage().keyspace().transactional()) {
            usesLocal = true;
        } else if (!table.storage().isTemporary()) {
            usesCentral = true;
            hasUsedCentral = true;
        }
    }

    /// The statement draws from a sequence whose values the node has reserved.
    public void useLocalSequence() {
        usesLocal = true;
    }

    /// For the planning of a query that may do without the table's leaders.
    public void useWeakly(TableDefinition table) {
        usesLocal |= leases.isLocal(table) && database.store().replicas().allowsLocalStatements();
    }

    void visit(TableDefinition table, Bytes key) {
        lastKeys.replace(table.storage().keyspace().name(), key);
    }

    private boolean isPossible() {
        return !usesCentral
                && hasStatementSnapshots
                && !checks.wasVerifiedInStatement()
                && !schema.isChanging()
                && locks.isEmpty()
                && (usesLocal
                        ? database.store().replicas().allowsLocalStatements()
                        : !database.store().replicas().equals(KvReplicas.NONE));
    }

    boolean usesCentralTable() {
        return usesCentral;
    }

    boolean readsRegionally() {
        return !regional.isEmpty() && isPossible();
    }

    /// Whether the statement would rather start again than ask another region.
    boolean takesRestart() {
        database.waitLimit().requireThread();
        return readsRegionally()
                && !callsRoutines
                && locks.mayRepeatStatement()
                && restarts++ < MAX_RESTARTS;
    }

    /// The keyspaces in which its snapshot must be fresh; empty for all. Routines may read any that
    /// they can reach.
    List<String> keyspacesToCover() {
        return readsRegionally() && !hasUsedCentral && (!callsRoutines || database.isCutOff())
                ? List.copyOf(lastKeys.keySet())
                : List.of();
    }

    /// False if the catalog must be verified in the snapshot.
    boolean trustsLease() {
        return isCatalogVerified || trusts(leases.recentVersion());
    }

    private boolean trusts(long version) {
        boolean isOutdated = version > checks.expectedVersion(schema.committed());
        if (isOutdated && database.isCutOff())
            throw new KvException(KvException.Kind.EXPECTATION_FAILED, "the schema has changed");
        isCatalogVerified = !isOutdated && (version != 0 || schema.committed().version() == 0);
        return isCatalogVerified;
    }

    /// Only if it [#readsRegionally] and [#trustsLease].
    <T extends @Nullable Object> T read(TableVersionRow table, Function<KvTransaction, T> read) {
        if (verified.contains(table)) return checks.verifyTablesWith(read);
        T result =
                checks.unverified().contains(table)
                        ? checks.verifyTablesWith(read)
                        : readPastFence(table, read);
        verified.add(table);
        return result;
    }

    /// A fence stops only writers.
    private <T extends @Nullable Object> T readPastFence(
            TableVersionRow table, Function<KvTransaction, T> read) {
        try {
            table.expect(store);
            return checks.verifyTablesWith(read);
        } catch (KvException failure) {
            if (failure.kind() != KvException.Kind.EXPECTATION_FAILED) throw failure;
            database.waitLimit().requireThread();
            if (!table.hasVersion(table.read(store))) throw failure;
            return checks.verifyTablesWith(read);
        }
    }

    /// For a statement that goes on reading when it can no longer start again. False unless it
    /// reads regionally.
    boolean verifyTables() {
        if (!readsRegionally() || !trustsLease()) return false;
        for (TableVersionRow table : regional)
            if (!verified.contains(table)) {
                var _ = read(table, reader -> reader.getAll(table.keyspace(), NO_ROW));
            }
        return true;
    }

    /// False if the catalog must be verified in the snapshot.
    boolean verifyCatalog() {
        if (!isPossible()) return false;
        if (!usesLocal)
            return isAnnounced
                    && (!callsRoutines || database.isCutOff())
                    && (isCatalogVerified || trusts(leases.newestVersion()));
        if (!trustsLease()) return false;
        List<TableVersionRow> written = checks.unverified();
        if (!written.isEmpty() && written.stream().allMatch(this::knowsShardOf)) {
            var _ =
                    checks.verifyTablesWith(
                            reader -> reader.getAll(written.getFirst().keyspace(), NO_ROW));
        }
        return true;
    }

    private boolean knowsShardOf(TableVersionRow table) {
        return !KeyspaceNames.isDirectory(table.keyspace())
                || !Objects.equals(NO_ROW.getFirst(), lastKeys.get(table.keyspace()));
    }

    /// Whether the error is surely not due to an old catalog. Only the leader can say that a name
    /// does not exist.
    boolean confirms(SqlException error) {
        if (!isPossible()) return false;
        SqlState state = error.state();
        if (usesLocal && (state.isConstraintViolation() || state == SqlState.RAISE_EXCEPTION))
            return verifyCatalog();
        if (!trusts(leases.newestVersion())) return false;
        // The leader may have come back only after a replica has given the version.
        if (!database.isCutOff()) return !state.code().startsWith("42");
        if (missesName(error))
            throw new KvException(
                    KvException.Kind.UNAVAILABLE,
                    error.getMessage()
                            + ", as far as this node knows: it cannot reach the leader of "
                            + database.keyspace()
                            + ", which has the catalog");
        return true;
    }

    /// Whether a newer catalog could have the name. An unknown setting has the state of an unknown
    /// type, and a malformed number that of an unknown label.
    private static boolean missesName(SqlException error) {
        return switch (error.state()) {
            case UNDEFINED_TABLE, UNDEFINED_COLUMN, UNDEFINED_FUNCTION, INVALID_SCHEMA_NAME -> true;
            case UNDEFINED_OBJECT -> error.reason() != SqlException.Reason.NOT_OF_CATALOG;
            case INVALID_TEXT_REPRESENTATION -> error.reason() == SqlException.Reason.UNKNOWN_LABEL;
            default -> false;
        };
    }

    /// Whether the shards of the written tables still have their versions now. False also if others
    /// must be asked.
    boolean findsWrittenUnchanged() {
        if (!readsRegionally() || hasUsedCentral) return false;
        return database.computeSeparately(separate -> {
            try {
                for (TableVersionRow table : checks.written()) {
                    table.expect(separate);
                    var _ =
                            separate.get(
                                    table.keyspace(),
                                    lastKeys.getOrDefault(table.keyspace(), NO_ROW.getFirst()));
                }
                return true;
            } catch (KvException failure) {
                if (failure.kind() == KvException.Kind.EXPECTATION_FAILED) return false;
                throw failure;
            }
        });
    }

    /// After a failed check on a node that is cut off: switches to the newest catalog there, and
    /// returns whether that is another.
    boolean adoptWithoutLeader() {
        if (!database.isCutOff()
                || schema.isChanging()
                || (!hasStatementSnapshots && checks.wasEverVerified())) return false;
        long version = leases.newestVersion();
        // If the leader has just come back, its version may be newer than the snapshot's entries.
        return version > schema.committed().version()
                && version == database.cachedCatalog().version()
                && schema.adopt(Bytes.ofLong(version));
    }
}
