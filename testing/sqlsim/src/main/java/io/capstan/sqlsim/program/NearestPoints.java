package io.capstan.sqlsim.program;

import io.capstan.core.random.Randomness;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sql.error.SqlState;
import io.capstan.sqlsim.process.SqlProcess;
import java.time.Duration;
import java.util.List;

/// Moves points and searches for the nearest ones, while sessions and nodes rebuild their vector
/// index. It begins with one list, which the first search finds outgrown.
///
/// Laws, in every snapshot
/// 1. The index matches its table.
/// 2. A search returns as many rows as the exact one, each once and sorted by its true distance.
/// 3. A search for the vector of a row finds a row with that vector.
public final class NearestPoints implements Program {

    /// What a campaign must have done at least once.
    public enum Mark implements CoverageMark {
        SEARCHED_VECTOR_INDEX,
        VECTOR_INDEX_REBUILT_BY_NODE,
        VECTOR_INDEX_REBUILT_BY_SESSION
    }

    private static final int ROWS = 280;

    /// Most writes concern these first rows, so that they meet each other and the searches.
    private static final int HOT_ROWS = 8;

    private static final int MAX_COORDINATE = 1000;
    private static final String FILL =
            "INSERT INTO points SELECT n, ARRAY[n * 7919 % 1000, n * n % 1000] FROM generate_series(1, "
                    + ROWS
                    + ") n";

    private boolean isRebuilding;

    @Override
    public List<String> schema() {
        return List.of(
                "CREATE EXTENSION IF NOT EXISTS vector",
                "CREATE TABLE points (id bigint PRIMARY KEY, place vector(2))",
                "CREATE INDEX near ON points USING hnsw (place vector_l2_ops)",
                FILL);
    }

    @Override
    public void run(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        if (random.chance(0.55)) write(attempt);
        else if (isRebuilding || random.chance(0.8)) searchAndLetNodeRebuild(attempt);
        else rebuild(attempt);
    }

    private static void write(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        long id = random.between(1, random.chance(0.7) ? HOT_ROWS : ROWS);
        attempt.allow(SqlState.UNIQUE_VIOLATION);
        attempt.begin();
        if (random.chance(0.2)) attempt.execute("DELETE FROM points WHERE id = $1", id);
        else
            attempt.execute(
                    "INSERT INTO points VALUES ($1, %s) ON CONFLICT (id) DO UPDATE SET place = excluded.place"
                            .formatted(random.chance(0.1) ? "NULL" : vector(random)),
                    id);
        attempt.pause();
    }

    private void searchAndLetNodeRebuild(SqlAttempt attempt) {
        SqlProcess process = attempt.connection().process();
        search(new SqlAudit(attempt, false), attempt.run.random());
        attempt.run.mark(Mark.SEARCHED_VECTOR_INDEX);
        if (attempt.execute("SELECT FROM pg_class WHERE relname LIKE 'near_auto%'").count() > 0)
            attempt.run.mark(Mark.VECTOR_INDEX_REBUILT_BY_NODE);
        process.startThread(0, () -> process.continueIndexBuilds(Duration.ZERO), () -> {});
    }

    /// A rewrite of the table leaves the index with one list again.
    private void rebuild(SqlAttempt attempt) {
        Randomness random = attempt.run.random();
        isRebuilding = true;
        attempt.onOutcome(_ -> isRebuilding = false);
        attempt.execute("SET capstan.distributed_build_rows = " + random.pick(List.of(0, 100_000)));
        attempt.execute(
                random.pick(
                        List.of(
                                "REINDEX INDEX near",
                                "REINDEX INDEX CONCURRENTLY near",
                                "ALTER TABLE points ALTER id TYPE bigint USING id + 0")));
        attempt.run.mark(Mark.VECTOR_INDEX_REBUILT_BY_SESSION);
        audit(new SqlAudit(attempt, false));
    }

    @Override
    public void audit(SqlAudit audit) {
        List<List<String>> damage = audit.query("CHECK TABLE points").rows();
        audit.require(
                damage.isEmpty(), ViolationCollector.INDEX, () -> "points is damaged: " + damage);
        search(audit, new Randomness(1));
    }

    private static void search(SqlAudit audit, Randomness random) {
        List<List<String>> own =
                audit.query(
                                "SELECT place::text FROM points WHERE id >= %d AND place IS NOT NULL ORDER BY id LIMIT 1"
                                        .formatted(random.between(1, HOT_ROWS)))
                        .rows();
        String target = "'" + own.getFirst().getFirst() + "'";
        String filter = random.pick(List.of("true", "true", "id % 7 = 1", "id + 0 <= " + HOT_ROWS));
        int limit = (int) random.between(1, 10);
        String all =
                "SELECT id, (place <-> %s)::text FROM points WHERE %s ORDER BY place <-> %1$s, id"
                        .formatted(target, filter);
        List<List<String>> exact = audit.query(all).rows();
        audit.query("SET LOCAL enable_seqscan = off");
        List<List<String>> found = audit.query(all + " LIMIT " + limit).rows();
        audit.query("SET LOCAL enable_seqscan = on");
        audit.require(
                found.size() == Math.min(limit, exact.size())
                        && exact.stream().filter(found::contains).toList().equals(found)
                        && (!filter.equals("true") || found.getFirst().getLast().equals("0")),
                ViolationCollector.INDEX,
                () ->
                        "%s LIMIT %d gives %s, but the rows begin with %s"
                                .formatted(
                                        all, limit, found, exact.stream().limit(limit).toList()));
    }

    private static String vector(Randomness random) {
        return "'[%d,%d]'".formatted(random.below(MAX_COORDINATE), random.below(MAX_COORDINATE));
    }
}
