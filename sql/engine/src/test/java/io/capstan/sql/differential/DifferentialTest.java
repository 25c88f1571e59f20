package io.capstan.sql.differential;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.checker.io.PostgresServer;
import io.capstan.checker.io.Seeds;
import io.capstan.core.Bytes;
import io.capstan.sql.OtherPrograms;
import io.capstan.sql.session.TestDatabase;
import io.capstan.sql.type.BinaryFormat;
import io.capstan.sql.type.ByteaText;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Runs the same statements on Capstan and on PostgreSQL 15, and compares command tags, column
/// names and types, rows, SQLSTATEs and error positions. Rows may come in any order unless the
/// statement ends with `-- ordered`.
///
/// Its [Seeds] have the name `differential`. `docs/reference/sql-types.md` explains the intended
/// differences.
@Tag("slow")
final class DifferentialTest {
    private static final long SEED = Long.getLong("capstan.differential.seed", 1);
    private static final int ROUND_LENGTH = 250;
    private static final int BINARY_VALUES = 500;

    private static @Nullable PostgresServer server;

    private final TestDatabase capstan = new TestDatabase();
    private Differences differences;
    private PostgresConnection postgres;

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
        postgres.run(
                "DROP SCHEMA public CASCADE; CREATE SCHEMA public; DROP ROLE IF EXISTS visitor");
        capstan.store().scanInSmallParts(SEED);
        differences = new Differences(postgres, sql -> Answer.of(capstan, sql));
    }

    @AfterEach
    void disconnect() throws IOException {
        postgres.close();
    }

    @Test
    void generatedStatementsGetTheAnswersOfPostgres() throws IOException {
        for (long seed : Seeds.of("differential", 40))
            new Round(seed, differences).run(ROUND_LENGTH, differences::compare);
        System.out.println(
                differences.count + " statements, " + capstan.store().joinsRun() + " joined parts");

        assertNoDifferences();
        assertThat(differences.errorCount)
                .as("statements that fail in PostgreSQL")
                .isLessThan(differences.count / 2);
        assertThat(capstan.store().programsRun()).isGreaterThan(differences.count / 20);
        assertThat(capstan.store().joinsRun()).isGreaterThan(differences.count / 200);
    }

    @Test
    void theyGetThemWithBucketsInAllIndexesToo() throws IOException {
        var spreading = new SpreadingServer(capstan);
        differences = new Differences(postgres, spreading);
        for (long seed : Seeds.of("differential", 20))
            new Round(seed, differences).run(ROUND_LENGTH, differences::compare);
        assertNoDifferences();
        assertThat(spreading.spreadIndexes).isPositive();
    }

    @ParameterizedTest
    @ValueSource(strings = {"long-keys", "foreign-key-types", "merge"})
    void scriptsGetThemWithBucketsToo(String script) throws IOException {
        differences = new Differences(postgres, new SpreadingServer(capstan));
        differences.compareScript(Grammar.lines("scripts/" + script + ".sql"));
        assertNoDifferences();
    }

    @Test
    void edgeCasesGetTheAnswersOfPostgres() throws IOException {
        for (String sql : Grammar.lines("edge-cases.sql")) differences.compare(sql);

        assertNoDifferences();
    }

    @ParameterizedTest
    @MethodSource("io.capstan.sql.differential.Script#all")
    void scriptsGetTheAnswersOfPostgres(Path file) throws Exception {
        runScript(file, "capstan", "", capstan);
    }

    /// Such a session first tries each schema statement without the catalog's lock.
    @ParameterizedTest
    @MethodSource("io.capstan.sql.differential.Script#all")
    void scriptsGetThemInASessionWithATemporarySchemaToo(Path file) throws Exception {
        runScript(
                file,
                "capstan",
                "",
                capstan,
                "CREATE TEMP TABLE staging_of_test () ON COMMIT DROP;");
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

    private void runScript(
            Path file, String database, String options, TestDatabase session, String... before)
            throws Exception {
        postgres.run("DROP DATABASE IF EXISTS capstan WITH (FORCE)");
        postgres.run("DROP DATABASE IF EXISTS swedish WITH (FORCE)");
        postgres.run("CREATE DATABASE " + database + options);
        try (PostgresConnection fresh =
                new PostgresConnection(requireNonNull(server).socketFile(), database)) {
            differences = new Differences(fresh, sql -> Answer.of(session, sql));
            differences.compareScript(List.of(before));
            differences.compareScript(Files.readAllLines(file));
        }
        assertNoDifferences();
    }

    @ParameterizedTest
    @MethodSource("io.capstan.sql.differential.EveryDefinition#all")
    void noLaterObjectOrSearchPathChangesADefinition(EveryDefinition definitions)
            throws IOException {
        for (String sql : definitions.creation()) differences.compare(sql);
        for (String change : EveryDefinition.CHANGES) {
            for (String sql : change.split(";", -1)) differences.compare(sql);
            for (String sql : EveryDefinition.USES) differences.compare(sql);
        }
        differences.compare("drop schema other, mine cascade");
        assertNoDifferences();
        assertThat(differences.errorCount).isZero();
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
            if (!line.endsWith(" -- " + summary))
                differences.found.add(line + "\n  Capstan: " + answer);
            if (answer.agreesWith(postgres.run(line)))
                differences.found.add(line + "\n  PostgreSQL agrees");
        }

        assertNoDifferences();
    }

    @Test
    void binaryFormatsAreThoseOfPostgres() throws IOException {
        var grammar = new Grammar(SEED);
        for (int i = 0; i < BINARY_VALUES; i++) {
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

    private void assertNoDifferences() {
        if (!differences.found.isEmpty())
            throw new AssertionError(
                    differences.found.size()
                            + " differences with seed "
                            + SEED
                            + ":\n"
                            + String.join("\n", differences.found));
    }
}
