package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.random.Randomness;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Staging changes where writes wait, and nothing that a session can see.
@Tag("slow")
class StagedProgramsTest extends SimulatedSqlCases {
    private static final int PROGRAMS =
            Integer.getInteger(
                    "capstan.staged.programs", 2 * Integer.getInteger("capstan.rounds", 1));

    /// `@` stands for a table, and `#` for a number.
    private static final List<String> STATEMENTS =
            List.of(
                    "UPDATE @ SET v = v + 1 WHERE k % 8 = # % 8",
                    "UPDATE @ SET v = # WHERE k IN (1, 3, 5, 7, 9)",
                    "DELETE FROM @ WHERE k % 16 = # % 16",
                    "INSERT INTO @ SELECT # + n, n FROM generate_series(1, 9) n ON CONFLICT DO NOTHING",
                    "SELECT sum(v) FROM @",
                    "SELECT sum((SELECT v FROM @ WHERE k = n)) FROM generate_series(1, 70) n",
                    "SELECT k FROM @ WHERE k < 6 ORDER BY k FOR UPDATE",
                    "CREATE INDEX ON @ (v)",
                    "ALTER TABLE @ ADD COLUMN IF NOT EXISTS c# int DEFAULT #",
                    "ALTER TABLE @ ALTER v TYPE bigint",
                    "ALTER TABLE @ ADD CHECK (k > 0)",
                    "LOCK TABLE @",
                    "LOCK TABLE @ IN SHARE MODE",
                    "TRUNCATE @",
                    "LOCK TABLE @ IN SHARE ROW EXCLUSIVE MODE",
                    "LOCK TABLE @ IN ROW EXCLUSIVE MODE",
                    "ANALYZE @",
                    "COMMENT ON TABLE @ IS '#'",
                    "CREATE TABLE c AS SELECT * FROM @; DROP TABLE c",
                    "CREATE TABLE c (n serial, k int REFERENCES @); INSERT INTO c (k) SELECT k FROM @; DROP TABLE c",
                    "SAVEPOINT s",
                    "ROLLBACK TO s");

    @ParameterizedTest
    @ValueSource(strings = {"READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"})
    void aTransactionWithoutRivalsGivesTheSameAnswersStagedAndCommits(String level) {
        SqlConnection session = connect(1);
        for (int seed = 1; seed <= PROGRAMS; seed++) {
            List<String> program = program(level, new Randomness(seed));

            assertThat(answers(session, program, 3))
                    .as("seed %s", seed)
                    .isEqualTo(answers(session, program, 100_000));
        }
    }

    @Test
    void aStagedSnapshotDoesNotMovePastARowThatAnotherSessionHasAdded() {
        SqlConnection session = connect(1);
        answers(session, List.of("BEGIN ISOLATION LEVEL REPEATABLE READ", "UPDATE a SET v = 0"), 3);
        run(connect(2), "INSERT INTO a VALUES (999, 1)");

        assertThatThrownBy(() -> run(session, "CREATE INDEX ON a (v)", "COMMIT"))
                .hasMessageContaining("changed after the transaction read it");
    }

    private static List<String> program(String level, Randomness random) {
        List<String> program =
                new ArrayList<>(List.of("BEGIN ISOLATION LEVEL " + level, "SAVEPOINT s"));
        for (int i = 0; i < 20; i++)
            program.add(
                    STATEMENTS
                            .get(random.below(random.nextBoolean() ? 7 : STATEMENTS.size()))
                            .replace("@", random.nextBoolean() ? "a" : "b")
                            .replace("#", "" + random.below(100)));
        program.addAll(
                List.of("COMMIT", "SELECT v FROM a ORDER BY v", "SELECT v FROM b ORDER BY k"));
        return program.stream().flatMap(line -> Stream.of(line.split("; "))).toList();
    }

    private List<List<List<String>>> answers(
            SqlConnection session, List<String> program, int threshold) {
        run(session, "RESET capstan.staging_threshold");
        for (String table : List.of("a", "b"))
            run(
                    session,
                    "DROP TABLE IF EXISTS " + table,
                    "CREATE TABLE " + table + " (k int PRIMARY KEY, v int)",
                    "INSERT INTO " + table + " SELECT n, n FROM generate_series(1, 40) n");
        run(session, "SET capstan.staging_threshold = " + threshold);
        List<List<List<String>>> answers = new ArrayList<>();
        for (String sql : program)
            assertThatCode(() ->
                            answers.add(on(session.process(), () -> session.execute(sql).rows())))
                    .as("%s, with the threshold %s, in %s", sql, threshold, program)
                    .doesNotThrowAnyException();
        return answers;
    }
}
