package io.capstan.sql.differential;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.checker.io.PostgresServer;
import io.capstan.core.Bytes;
import io.capstan.sql.OtherPrograms;
import io.capstan.sql.session.TestDatabase;
import io.capstan.sql.type.BinaryFormat;
import io.capstan.sql.type.ByteaText;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import java.io.IOException;
import java.nio.file.Path;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs the same statements on Capstan and on PostgreSQL 15, and compares command tags, column
/// names and types, rows, SQLSTATEs and error positions. Rows may come in any order unless the
/// statement ends with `-- ordered`.
///
/// The system properties `capstan.differential.seed` and `capstan.differential.count` choose other
/// statements. `docs/reference/sql-types.md` explains the intended differences.
@Tag("slow")
final class DifferentialTest {
    private static final long SEED = Long.getLong("capstan.differential.seed", 1);
    private static final int COUNT = Integer.getInteger("capstan.differential.count", 5000);

    /// After this many statements, the tables are compared and created anew.
    private static final int ROUND_LENGTH = 250;

    private static @Nullable PostgresServer server;

    private final TestDatabase capstan = new TestDatabase();
    private final Set<String> differences = new LinkedHashSet<>();
    private PostgresConnection postgres;
    private int errorCount;

    @BeforeAll
    static void startPostgres() throws Exception {
        OtherPrograms.require(
                "PostgreSQL in " + PostgresServer.PROGRAMS, PostgresServer.isInstalled());
        server = new PostgresServer();
    }

    @AfterAll
    static void stopPostgres() throws Exception {
        if (server != null) server.close();
    }

    @BeforeEach
    void connect() throws Exception {
        postgres = new PostgresConnection(requireNonNull(server).socketFile(), "postgres");
        postgres.run("DROP SCHEMA public CASCADE; CREATE SCHEMA public");
        capstan.store().scanInSmallParts(SEED);
    }

    @AfterEach
    void disconnect() throws IOException {
        postgres.close();
    }

    @Test
    void generatedStatementsGetTheAnswersOfPostgres() throws IOException {
        var grammar = new Grammar(SEED);
        int done = 0;
        while (done < COUNT) done += runRound(grammar, Math.min(ROUND_LENGTH, COUNT - done));

        assertNoDifferences();
        assertThat(errorCount).as("statements that fail in PostgreSQL").isLessThan(COUNT / 2);
        assertThat(capstan.store().programsRun()).isGreaterThan(COUNT / 10);
    }

    @Test
    void edgeCasesGetTheAnswersOfPostgres() throws IOException {
        for (String sql : Grammar.lines("edge-cases.sql")) compare(sql);

        assertNoDifferences();
    }

    @ParameterizedTest
    @MethodSource("io.capstan.sql.differential.Script#all")
    void scriptsGetTheAnswersOfPostgres(Path file) throws Exception {
        runScript(file, "capstan", "", capstan);
    }

    @Test
    void aDatabaseWithALocaleGetsTheAnswersOfPostgres() throws Exception {
        runWithLocale(
                Path.of(requireNonNull(getClass().getResource("database-locale.sql")).toURI()));
    }

    @Tag("deep")
    @ParameterizedTest
    @MethodSource("io.capstan.sql.differential.Script#all")
    void scriptsGetThemWithALocaleToo(Path file) throws Exception {
        runWithLocale(file);
    }

    private void runWithLocale(Path file) throws Exception {
        String options =
                " TEMPLATE template0 LOCALE_PROVIDER icu ICU_LOCALE 'sv-SE' LOCALE 'C.UTF-8'";
        capstan.execute("CREATE DATABASE swedish" + options);
        runScript(file, "swedish", options, capstan.connect("swedish"));
    }

    private void runScript(Path file, String database, String options, TestDatabase session)
            throws Exception {
        postgres.run("DROP DATABASE IF EXISTS capstan WITH (FORCE)");
        postgres.run("DROP DATABASE IF EXISTS swedish WITH (FORCE)");
        postgres.run("CREATE DATABASE " + database + options);
        try (PostgresConnection fresh =
                new PostgresConnection(requireNonNull(server).socketFile(), database)) {
            for (Script.Step step : Script.run(file, fresh, session)) {
                if (!step.agrees()) differences.add(step.toString());
            }
        }
        assertNoDifferences();
    }

    @ParameterizedTest
    @MethodSource("io.capstan.sql.differential.EveryDefinition#all")
    void noLaterObjectOrSearchPathChangesADefinition(EveryDefinition definitions)
            throws IOException {
        for (String sql : definitions.creation()) compare(sql);
        for (String change : EveryDefinition.CHANGES) {
            for (String sql : change.split(";", -1)) compare(sql);
            for (String sql : EveryDefinition.USES) compare(sql);
        }
        compare("drop schema other, mine cascade");
        assertNoDifferences();
        assertThat(errorCount).isZero();
    }

    @Test
    void everyIntendedDifferenceStillExists() throws IOException {
        for (String line : Grammar.lines("intended-differences.sql")) {
            Answer answer = Answer.of(capstan, line);
            String summary =
                    switch (answer) {
                        case Answer.Failure failure -> failure.state();
                        case Answer.Success success -> success.rows().toString();
                    };
            if (!line.endsWith(" -- " + summary)) differences.add(line + "\n  Capstan: " + answer);
            if (answer.agreesWith(postgres.run(line)))
                differences.add(line + "\n  PostgreSQL agrees");
        }

        assertNoDifferences();
    }

    @Test
    void binaryFormatsAreThoseOfPostgres() throws IOException {
        var grammar = new Grammar(SEED);
        for (int i = 0; i < COUNT / 10; i++) {
            String literal = grammar.generate(i % 3 == 0 ? "handled" : "typed");
            var answer =
                    (Answer.Success)
                            postgres.run(
                                    "SELECT v, substr(record_send(ROW(v)), 13) FROM (SELECT "
                                            + literal
                                            + " AS v) s");
            SqlType type = SqlType.byOid(answer.columns().getFirst().typeOid()).orElseThrow();
            String text = answer.rows().getFirst().getFirst();
            if (text.equals(Answer.NULL)) continue;
            Bytes binary = ByteaText.parseHex(answer.rows().getFirst().getLast().substring(2));

            Object value = BinaryFormat.decode(type, binary, TypeContext.UTC);

            assertThat(TextFormat.format(type, value, TypeContext.UTC)).as(literal).isEqualTo(text);
            assertThat(BinaryFormat.encode(type, value, TypeContext.UTC).hex())
                    .as(literal)
                    .isEqualTo(binary.hex());
        }
    }

    /// Returns the number of statements. The round ends early once the tables may differ.
    private int runRound(Grammar grammar, int length) throws IOException {
        for (String sql : grammar.generateEach("start_of_round")) compare(sql);
        for (int done = 1; done <= length; done++) {
            for (String sql : grammar.generate("statement").split(" ;; ", -1)) {
                if (!compare(sql) && !sql.startsWith("SELECT")) return done;
            }
        }
        for (String sql : grammar.generateEach("end_of_round")) compare(sql);
        return length;
    }

    private boolean compare(String sql) throws IOException {
        UnaryOperator<Answer> order =
                sql.endsWith("-- ordered") ? answer -> answer : Answer::sorted;
        Answer expected = order.apply(postgres.run(sql));
        Answer actual = order.apply(Answer.of(capstan, sql));
        if (expected instanceof Answer.Failure) errorCount++;
        if (actual.agreesWith(expected)) return true;
        differences.add(sql + "\n  PostgreSQL: " + expected + "\n  Capstan:    " + actual);
        return false;
    }

    private void assertNoDifferences() {
        if (!differences.isEmpty())
            throw new AssertionError(
                    differences.size()
                            + " differences with seed "
                            + SEED
                            + ":\n"
                            + String.join("\n", differences));
    }
}
