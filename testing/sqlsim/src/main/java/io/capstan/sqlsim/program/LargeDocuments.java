package io.capstan.sqlsim.program;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.Row;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.LargeObject;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.layout.StoredCatalog;
import io.capstan.sql.layout.VersionCopy;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/// Writes, moves and deletes values in chunks, changes their table, and rewrites large objects. A
/// low threshold makes a few kilobytes large.
///
/// Laws
/// 1. A value is whole or absent: it repeats the number of its edition, as often as that says.
/// 2. In every snapshot each chunk belongs to a row or large object, or to recorded garbage.
public final class LargeDocuments implements Program {
    /// What a campaign must have committed at least once.
    public enum Mark implements CoverageMark {
        VALUE_REPLACED,
        REPLACEMENT_UNDONE,
        CHUNKED_TABLE_CHANGED,
        OBJECT_REWRITTEN,
        OBJECT_READ
    }

    private static final String KEYSPACE = KeyspaceNames.ofDatabase("capstan");
    private static final int DOCUMENTS = 4;
    private static final long OBJECT = 7;

    /// An object is so many times as long as a value.
    private static final int OBJECT_FACTOR = 10;

    private static final String IS_WHOLE = "body = " + content("edition", 1);

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE TABLE documents (id bigint PRIMARY KEY, edition bigint, views int DEFAULT 0, body text, draft text)",
                "SELECT lo_unlink(oid) FROM pg_largeobject_metadata",
                "SELECT lo_from_bytea("
                        + OBJECT
                        + ", "
                        + content("1000", OBJECT_FACTOR)
                        + "::bytea)");
    }

    private static String content(String edition, int factor) {
        return "repeat(lpad("
                + edition
                + "::text, 8), (1 + "
                + edition
                + " % 4 * 150)::int * "
                + factor
                + ")";
    }

    @Override
    public void run(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        attempt.execute("SET capstan.chunk_threshold = '1kB'");
        switch (random.below(10)) {
            case 0 -> changeTable(attempt);
            case 1, 2 -> rewriteObject(attempt);
            case 3 -> readObject(attempt);
            case 4, 5 -> change(attempt);
            default -> changeInBlock(attempt);
        }
    }

    private static void changeInBlock(SqlAttempt attempt) {
        attempt.begin();
        if (attempt.run.random().chance(0.3))
            attempt.execute("SET LOCAL capstan.staging_threshold = 2");
        change(attempt);
        if (attempt.run.random().nextBoolean()) {
            attempt.execute("SAVEPOINT before");
            change(attempt);
            attempt.execute("ROLLBACK TO before");
            attempt.markOnCommit(Mark.REPLACEMENT_UNDONE);
        }
        attempt.pause();
        change(attempt);
    }

    private static void change(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        long edition = attempt.run.nextNumber();
        String body = content(Long.toString(edition), 1);
        attempt.allow(SqlState.UNIQUE_VIOLATION);
        String sql =
                switch (random.below(8)) {
                    case 0 -> "DELETE FROM documents WHERE id = $1";
                    case 1 -> "UPDATE documents SET id = id % " + DOCUMENTS + " + 1 WHERE id = $1";
                    case 2, 3 -> "UPDATE documents SET views = views + 1 WHERE id <= $1";
                    case 4 -> "UPDATE documents SET draft = body WHERE id = $1";
                    default ->
                            "INSERT INTO documents (id, edition, body) VALUES ($1, "
                                    + edition
                                    + ", "
                                    + body
                                    + ") ON CONFLICT (id) DO UPDATE SET edition = excluded.edition, body = excluded.body";
                };
        if (sql.startsWith("INSERT")) attempt.markOnCommit(Mark.VALUE_REPLACED);
        requireWhole(
                attempt,
                attempt.execute(sql + " RETURNING " + IS_WHOLE, random.between(1, DOCUMENTS)));
    }

    private static void changeTable(SqlAttempt attempt) {
        attempt.execute(
                attempt.run
                        .random()
                        .pick(
                                List.of(
                                        "ALTER TABLE documents DROP draft, ADD draft text",
                                        "ALTER TABLE documents ALTER views TYPE int USING views + 0",
                                        "ALTER TABLE documents SET (partitioning = 'directory')",
                                        "ALTER TABLE documents SET (partitioning = 'range')",
                                        "TRUNCATE documents")));
        attempt.markOnCommit(Mark.CHUNKED_TABLE_CHANGED);
    }

    private static void rewriteObject(SqlAttempt attempt) {
        String bytes = content(Long.toString(attempt.run.nextNumber()), OBJECT_FACTOR) + "::bytea";
        attempt.begin();
        attempt.execute(
                "SELECT lowrite(lo_open(" + OBJECT + ", 131072), substr(" + bytes + ", 1, 20000))");
        attempt.execute("SELECT lowrite(0, substr(" + bytes + ", 20001))");
        attempt.execute("SELECT lo_truncate(0, lo_tell(0))");
        attempt.markOnCommit(Mark.OBJECT_REWRITTEN);
    }

    private static void readObject(SqlAttempt attempt) {
        attempt.begin();
        long edition =
                attempt.execute(
                                "SELECT encode(loread(lo_open("
                                        + OBJECT
                                        + ", 262144), 8), 'escape')::bigint")
                        .numbers()
                        .getFirst();
        attempt.pause();
        requireWhole(
                attempt,
                attempt.execute(
                        "SELECT loread(0, 100000) = substr("
                                + content(Long.toString(edition), OBJECT_FACTOR)
                                + ", 9)::bytea"));
        attempt.markOnCommit(Mark.OBJECT_READ);
    }

    private static void requireWhole(SqlAttempt attempt, SqlConnection.Answer answer) {
        if (!areWhole(answer))
            attempt.run.report(
                    ViolationCollector.LOST_WRITE,
                    "session " + attempt.connection().number() + " read a value that is not whole");
    }

    private static boolean areWhole(SqlConnection.Answer answer) {
        return answer.rows().stream().allMatch(List.of("true")::equals);
    }

    @Override
    public void audit(SqlAudit audit) {
        audit.require(
                areWhole(audit.query("SELECT " + IS_WHOLE + " FROM documents")),
                ViolationCollector.LOST_WRITE,
                () -> "a value is not whole");
        CapstanClient client = audit.process().client();
        List<Row> stored =
                client.transact(
                        TransactionOptions.READ_ONLY,
                        snapshot -> {
                            List<Row> rows = new ArrayList<>();
                            snapshot.scan(
                                    client.table(KEYSPACE), Bytes.EMPTY, Bytes.EMPTY, rows::add);
                            return rows;
                        });
        Set<Bytes> orphans = orphansAmong(stored);
        audit.require(
                orphans.isEmpty(),
                ViolationCollector.INDEX,
                () -> "these chunks belong to nothing: " + orphans);
    }

    /// `CHECK DATABASE` counts the chunks of present tables, in any keyspace.
    private static Set<Bytes> orphansAmong(List<Row> stored) {
        Map<Bytes, Bytes> rows = new TreeMap<>();
        for (Row row : stored)
            if (!VersionCopy.isCopy(row.key(), row.value())) rows.put(row.key(), row.value());
        var catalog = new StoredCatalog(KEYSPACE, rows);
        Set<Integer> known = new TreeSet<>(StoredCatalog.storageOf(catalog.catalog()).keySet());
        known.addAll(catalog.garbage().keySet());
        Set<Bytes> chunks = new TreeSet<>(rows.keySet());
        chunks.removeIf(key ->
                key.intAt(0) == StorageKeys.ownerOf(key.intAt(0))
                        || known.contains(StorageKeys.ownerOf(key.intAt(0))));
        catalog.rows(LargeObject.PREFIX)
                .forEach((key, row) -> {
                    LargeObject object = LargeObject.decode(key, row);
                    for (int number = 0; number < object.chunkCount(); number++)
                        chunks.remove(object.chunkKey(number));
                });
        return chunks;
    }
}
