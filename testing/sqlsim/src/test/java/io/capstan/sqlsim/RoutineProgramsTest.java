package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.capstan.checker.io.PostgresServer;
import io.capstan.checker.io.Seeds;
import io.capstan.core.random.Randomness;
import io.capstan.sql.store.KvException;
import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs [RoutinePrograms] on three nodes and on PostgreSQL. Its [Seeds] have the name `programs`.
@Tag("slow")
class RoutineProgramsTest extends SimulatedSqlCases {
    private static final int COUNT = 4;

    private int abortedStatements;

    @Test
    void programsGetTheAnswersOfPostgres() throws Exception {
        compareWithPostgres(false);
    }

    @Test
    void programsGetTheSameAnswersIfTheirFirstAttemptsAreAborted() throws Exception {
        compareWithPostgres(true);
        assertThat(abortedStatements).isGreaterThan(10 * COUNT);
        System.out.println(abortedStatements + " statements were aborted and repeated");
    }

    /// Lets the store fail at one of the next notices. A conflict repeats the whole statement, and
    /// a stale snapshot only the innermost one.
    private void abortSoon(SqlConnection session, Randomness random) {
        var kind =
                session.isInBlock() || random.nextBoolean()
                        ? KvException.Kind.STALE_SNAPSHOT
                        : KvException.Kind.SERIALIZATION;
        var noticesLeft = new AtomicInteger(random.below(1 + random.below(4)));
        session.onNotice(notice -> {
            if (!notice.message().equals("here") || noticesLeft.getAndDecrement() != 0) return;
            abortedStatements++;
            throw new KvException(kind, "aborted by the test");
        });
    }

    private void compareWithPostgres(boolean aborts) throws Exception {
        assumeTrue(
                PostgresServer.isInstalled() || System.getenv("CI") != null,
                "PostgreSQL is not installed");
        SqlConnection session = connect(1);
        List<String> differences = new ArrayList<>();
        try (var postgres = new PostgresServer()) {
            ReferenceSession reference = new ReferenceSession(postgres);
            for (long seed : Seeds.of("programs", COUNT)) {
                run(
                        session,
                        "set capstan.staging_threshold = " + (seed % 2 == 0 ? 3 : 100_000),
                        "set default_transaction_isolation = '"
                                + (seed % 3 == 0 ? "serializable" : "read committed")
                                + "'");
                var generator = new RoutinePrograms(new Randomness(seed), aborts);
                Randomness points = new Randomness(seed).stream("aborts");
                List<String> program = new ArrayList<>(generator.schema());
                program.addAll(generator.statements());
                for (int i = 0; i < program.size(); i++) {
                    String expected = reference.run(program.get(i));
                    assertThat(expected).as(program.get(i)).doesNotMatch("42...");
                    if (aborts) abortSoon(session, points);
                    String actual = answer(new SentStatement(session, program.get(i)));
                    if (expected.matches("[0-9A-Z]{5}")
                            || program.get(i).matches("commit|rollback.*|do .*exception.*"))
                        reseed(session, reference);
                    if (actual.equals(expected)) continue;
                    differences.add(
                            "%s\nseed %s: %s instead of %s\n"
                                    .formatted(
                                            String.join(";\n", program.subList(0, i + 1)),
                                            seed,
                                            actual,
                                            expected));
                    run(session, "rollback");
                    var _ = reference.run("rollback");
                    break;
                }
            }
        }
        assertThat(differences).isEmpty();
    }

    @Test
    void programsGetTheSameAnswersOnTheLoopAndOnAThreadSplitAndUnsplit() {
        SqlConnection onLoop = connect(1);
        SqlProcess process = onLoop.process();
        run(onLoop, "create database split");
        SqlConnection onThread =
                on(process, () -> new SqlConnection(process, "capstan", 2, false, _ -> {}));
        SqlConnection split =
                on(
                        process,
                        () ->
                                new SqlConnection(process, "split", 3, false, _ -> {})
                                        .offeringOnLoop());
        for (long seed : Seeds.of("programs", COUNT / 2)) {
            List<String> expected = answers(onThread, seed);
            assertThat(answers(onLoop, seed))
                    .as("seed %s on the loop", seed)
                    .containsExactlyElementsOf(expected);
            assertThat(
                            answers(
                                    split,
                                    seed,
                                    "alter table t split at values (10), (30)",
                                    "alter table counter split at values (1)"))
                    .as("seed %s, split", seed)
                    .containsExactlyElementsOf(expected);
        }
        assertThat(onThread.completedOnLoop()).isZero();
        assertThat(onLoop.completedOnLoop()).as("more than BEGIN and COMMIT").isGreaterThan(COUNT);
    }

    /// Rows are checked in batches, so a statement that fails may have drawn more random numbers
    /// than in PostgreSQL.
    private void reseed(SqlConnection session, ReferenceSession reference) throws Exception {
        String sql = "select count(setseed(0.5))";
        var _ = reference.run(sql);
        var _ = answer(new SentStatement(session, sql));
    }

    private List<String> answers(SqlConnection session, long seed, String... splits) {
        var generator = new RoutinePrograms(new Randomness(seed), false);
        run(session, generator.schema().toArray(String[]::new));
        for (String sql : splits) on(session.process(), () -> session.execute(sql));
        return generator.statements().stream()
                .map(sql -> sql + ": " + answer(new SentStatement(session, sql)))
                .toList();
    }

    @Test
    void aQueryDoesNotSeeTheNewerRowsThatItsFunctionLocksAndChanges() {
        SqlConnection one = connect(1);
        SqlConnection two = connect(2);
        run(
                one,
                "create table t (k int primary key, v int)",
                "create index on t (v)",
                "insert into t values (1, 1), (2, 1), (3, 1)",
                "create function total() returns int language sql as 'select from t for update; update t set v = v + 1 where k > 2; select sum(v) from t'",
                "begin",
                "update t set v = 10",
                "insert into t values (4, 10)");
        var query =
                new SentStatement(
                        two,
                        "select total(), (select v from t where k = 2), (select sum(v) from t), (select count(*) from t where v = 10)");
        pass(1);
        run(one, "commit");

        assertThat(answer(query)).isEqualTo("[[42, 1, 3, 0]]");
    }

    private String answer(SentStatement statement) {
        world.runUntil(statement::isAnswered, 60 * SECOND_NANOS);
        return statement.answer();
    }
}
