package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionResult;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Searches for the nearest vectors in tables with three shards. Each element of row `id` is `id`,
/// apart from the first.
@Tag("slow")
class VectorSearchTest extends SimulatedSqlCases {
    private int largestOutputBytes;

    @Override
    void answered(NodeOperation operation, Result result) {
        if (result instanceof TransactionResult.PartRead part)
            largestOutputBytes = Math.max(largestOutputBytes, part.output().length());
    }

    @ParameterizedTest
    @CsvSource({"1536, 300", "16000, 90"})
    void theShardsSendOnlyTheirNearestRows(int dimensions, int rows) {
        SqlConnection session = withTable(dimensions, rows);
        String near = "[1" + ",40.25".repeat(dimensions - 1) + "]";
        String query = "SELECT id FROM r WHERE id <> $1 ORDER BY e <-> $2::text::vector LIMIT ";
        int rowBytes = Float.BYTES * dimensions;
        assertThat(answer(session, "off", query + 3, 40L, near)).containsExactly("41", "39", "42");
        assertThat(answer(session, "always", query + 3, 40L, near))
                .containsExactly("41", "39", "42");
        assertThat(largestOutputBytes / rowBytes).as("most rows of a part").isEqualTo(3);
        assertThat(answer(session, "always", query + 1, 40L, near)).containsExactly("41");
        assertThat(largestOutputBytes / rowBytes).as("most rows of a part").isEqualTo(1);
    }

    @Test
    void everyDistanceGivesTheSameRowsAtTheShards() {
        SqlConnection session = withTable(3, 300);
        for (String order :
                List.of(
                        "e <-> '[1,150,150.5]'",
                        "e <#> '[1,-1,2]'",
                        "e <=> '[1,7,7]'",
                        "e::halfvec(3) <+> '[1,99,99.5]'",
                        "l2_normalize(e::sparsevec) <-> '{1:1}/3'",
                        "binary_quantize(e - '[0,200,250]') <~> '110'",
                        "binary_quantize(e - '[0,200,250]') <%> '111'",
                        "e <-> (SELECT e FROM r WHERE id = 101)")) {
            String query = "SELECT id, %s AS d FROM r ORDER BY d, id LIMIT 5".formatted(order);
            List<String> inSession = answer(session, "off", query);
            assertThat(answer(session, "always", query)).as(order).isEqualTo(inSession);
            assertThat(largestOutputBytes).as(order).isPositive();
            assertThat(answer(session, "always", "EXPLAIN " + query))
                    .anyMatch(line -> line.endsWith("At Shards: top-N sort"));
        }
    }

    @Test
    void aSearchSeesTheWritesOfItsTransaction() {
        SqlConnection session = withTable(3, 300);
        run(
                session,
                "BEGIN",
                "DELETE FROM r WHERE id = 7",
                "UPDATE r SET e = '[1,7,7]' WHERE id = 250");
        assertThat(answer(session, "always", "SELECT id FROM r ORDER BY e <-> '[1,7,7.5]' LIMIT 2"))
                .containsExactly("250", "8");
    }

    @Test
    void anAvailableTableIsSearchedInTheSession() {
        SqlConnection session = withTable(3, 30);
        run(
                session,
                "CREATE TABLE a (id int PRIMARY KEY, e vector(3)) WITH (replication = quorum, shards = 1)",
                "INSERT INTO a TABLE r");
        assertThat(answer(session, "on", "SELECT id FROM a ORDER BY e <-> '[1,7,7.5]' LIMIT 2"))
                .containsExactly("7", "8");
    }

    @Test
    void aFeedHasAVectorAsAString() {
        assertThat(answer(withTable(3, 6), "on", "SELECT change FROM capstan_changes('r', 'scan')"))
                .anyMatch(change -> change.contains("\"e\":\"[1,1,1]\""));
    }

    private SqlConnection withTable(int dimensions, int rows) {
        SqlProcess process = startProcess(1);
        SqlConnection session =
                on(process, () -> new SqlConnection(process, "capstan", 1, true, _ -> {}));
        run(
                session,
                "CREATE EXTENSION vector",
                "CREATE TABLE r (id int PRIMARY KEY, e vector(%s))".formatted(dimensions),
                "ALTER TABLE r SPLIT AT VALUES (%s), (%s)".formatted(rows / 3, 2 * rows / 3),
                "INSERT INTO r SELECT i, 1 || array_fill(i, '{%s}') FROM generate_series(1, %s) i"
                        .formatted(dimensions - 1, rows));
        return session;
    }

    private List<String> answer(
            SqlConnection session, String mode, String query, Object... parameters) {
        run(session, "SET capstan.pushdown = '" + mode + "'");
        largestOutputBytes = 0;
        return on(session.process(), () -> session.execute(query, parameters)).rows().stream()
                .map(row -> String.join("|", row))
                .toList();
    }
}
