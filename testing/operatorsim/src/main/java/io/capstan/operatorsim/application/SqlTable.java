package io.capstan.operatorsim.application;

import io.capstan.core.format.Feature;
import io.capstan.operatorsim.cluster.Cluster;
import io.capstan.operatorsim.cluster.Failure;
import io.capstan.sql.plan.Source;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/// A SQL table in a database of its own. It has an index, which `CHECK DATABASE` checks too if the
/// table has transactions.
///
/// @param clause what follows the columns in `CREATE TABLE`
/// @param hasChunks whether each row also has a large value, which repeats its number
/// @param keyClause what follows the primary key and the index
record SqlTable(Cluster cluster, String name, String clause, boolean hasChunks, String keyClause)
        implements Application {
    private static final String DATABASE = "shop";
    private static final String WORKLOAD_DATABASE = "capstan";

    static final int BODY_REPEATS = 600;
    private static final String BODY = "repeat(v || ' ', " + BODY_REPEATS + ")";

    SqlTable(Cluster cluster, String name, String clause, boolean hasChunks) {
        this(cluster, name, clause, hasChunks, "");
    }

    private boolean hasTransactions() {
        return !clause.contains("replication");
    }

    @Override
    public void create() {
        if (executeIn("postgres", "SELECT 1 FROM pg_database WHERE datname = '" + DATABASE + "'")
                .isEmpty()) executeIn("postgres", "CREATE DATABASE " + DATABASE);
        execute(
                "CREATE TABLE IF NOT EXISTS # (k int PRIMARY KEY"
                        + keyClause
                        + ", v bigint"
                        + (hasChunks
                                ? ", body text GENERATED ALWAYS AS (" + BODY + ") STORED) "
                                : ") ")
                        + clause);
        if (clause.startsWith("PARTITION"))
            for (int part = 0; part < 2; part++)
                execute(
                        "CREATE TABLE IF NOT EXISTS #_"
                                + part
                                + " PARTITION OF # FOR VALUES WITH (MODULUS 2, REMAINDER "
                                + part
                                + ")");
        try {
            execute("CREATE INDEX IF NOT EXISTS #_v ON # (v)" + keyClause);
        } catch (RuntimeException failure) {
            // A table of an earlier cluster version keeps whole rows.
            if (!String.valueOf(failure.getMessage())
                    .contains("index on a table without isolation")) throw failure;
        }
    }

    @Override
    public boolean uses(String table) {
        return table.startsWith("sql." + DATABASE + (clause.startsWith("WITH") ? "." : ""));
    }

    @Override
    public boolean hasExpiry() {
        return false;
    }

    @Override
    public void put(int key, long value, int ttlSeconds) {
        var _ =
                write(
                        key,
                        "INSERT INTO # VALUES ("
                                + key
                                + ", "
                                + value
                                + ") ON CONFLICT (k) DO UPDATE SET v = excluded.v");
    }

    /// A primary that has just returned may lack the row. It then answers `DELETE 0`, and the row
    /// stays.
    @Override
    public void delete(int key) {
        long deleted = write(key, "DELETE FROM # WHERE k = " + key);
        if (clause.contains("multi_primary"))
            Failure.unless(deleted == 1, () -> "its replica lacks the row of key " + key);
    }

    @Override
    public SortedMap<Integer, Item> read() {
        SortedMap<Integer, Item> rows = new TreeMap<>();
        select("").forEach((key, value) -> rows.put(key, new Item(value, Item.NEVER)));
        return rows;
    }

    @Override
    public List<SortedMap<Integer, Long>> readIndexes() {
        List<List<String>> problems = execute("CHECK DATABASE");
        Failure.unless(problems.isEmpty(), problems::toString);
        return List.of(select(" WHERE v BETWEEN 0 AND 1000000 ORDER BY v"));
    }

    private SortedMap<Integer, Long> select(String condition) {
        SortedMap<Integer, Long> values = new TreeMap<>();
        for (List<String> row :
                execute(
                        "SELECT k, "
                                + (hasChunks
                                        ? "CASE body WHEN " + BODY + " THEN v ELSE -1 END"
                                        : "v")
                                + " FROM #"
                                + condition))
            values.put(Integer.valueOf(row.getFirst()), Long.valueOf(row.getLast()));
        return values;
    }

    @Override
    public List<String> readWorkload() {
        List<String> lines = new ArrayList<>();
        for (List<String> table :
                executeIn(
                        WORKLOAD_DATABASE,
                        "SELECT tablename FROM pg_tables WHERE schemaname = 'public' ORDER BY 1"))
            lines.add(
                    table
                            + " "
                            + executeIn(
                                    WORKLOAD_DATABASE,
                                    "SELECT t::text FROM " + table.getFirst() + " t ORDER BY 1"));
        lines.add(executeIn(WORKLOAD_DATABASE, "CHECK DATABASE").toString());
        return lines;
    }

    @Override
    public void drop() {
        execute("DROP TABLE IF EXISTS #");
    }

    @Override
    public Map<String, Integer> replicasByRegion(int total) {
        return clause.contains("region=eu") ? Map.of("eu", total) : Map.of();
    }

    @Override
    public boolean declareShards(int count) {
        if (!hasTransactions()) execute("ALTER TABLE # SET (shards = " + count + ")");
        return !hasTransactions();
    }

    @Override
    public void repairAfterRecovery() {
        execute("REINDEX DATABASE " + DATABASE);
    }

    @Override
    public Optional<ChangeReader> follower() {
        return Optional.of(new SqlFollower(cluster, DATABASE, name));
    }

    @Override
    public Optional<Source> sinkSource() {
        return Optional.of(new Source(DATABASE, name, "k", "v"));
    }

    /// Half of the rows are written as an ORM does. Returns how many rows it has changed.
    private long write(int key, String sql) {
        String script = key % 2 == 0 ? sql : "BEGIN; " + sql + "; COMMIT";
        return answersIn(DATABASE, script.replace("#", name)).stream()
                .mapToLong(SqlConnection.Answer::count)
                .sum();
    }

    /// `#` stands for the table.
    private List<List<String>> execute(String sql) {
        return executeIn(DATABASE, sql.replace("#", name));
    }

    private List<List<String>> executeIn(String database, String sql) {
        return answersIn(database, sql).getLast().rows();
    }

    /// Below cluster version 14, a default snapshot may lack what another node has just committed.
    private List<SqlConnection.Answer> answersIn(String database, String sql) {
        return cluster.call(process -> {
            var connection = new SqlConnection(process, database, 0, false, _ -> {});
            try {
                boolean isFresh =
                        database.equals(WORKLOAD_DATABASE)
                                && process.client().seemsActive(Feature.FRESH_SNAPSHOTS);
                if (hasTransactions() && !isFresh)
                    connection.execute("SET capstan.consistency = linearizable");
                if (hasChunks) connection.execute("SET capstan.chunk_threshold = '1kB'");
                return Stream.of(sql.split("; ", -1))
                        .map(statement -> connection.execute(statement))
                        .toList();
            } finally {
                connection.close();
            }
        });
    }
}
