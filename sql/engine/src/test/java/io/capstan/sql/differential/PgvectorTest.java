package io.capstan.sql.differential;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.capstan.checker.io.PostgresServer;
import io.capstan.checker.io.Seeds;
import io.capstan.sql.session.TestDatabase;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// [VectorQueries] give the types, values, SQLSTATEs and messages of pgvector 0.8.1.
///
/// `testing/design/differential.md` says how to compare with a running pgvector, and how to renew
/// the recorded answers. The [Seeds] have the name `vectors`.
final class PgvectorTest {
    private static final String RECORD = "pgvector-answers.txt";
    private static final Path FOLDER = Path.of("src/test/resources/io/capstan/sql/differential");
    private static final int QUERIES_PER_SEED = 500;
    private static final long RECORDED_SEED = 0;
    private static final String DISTANCE = "double precision|";

    /// pgvector adds floats, in an order that its compiler chooses.
    private static final double TOLERANCE = 1e-4;

    private final TestDatabase capstan = new TestDatabase();

    @BeforeEach
    void createExtension() {
        capstan.execute("create extension vector");
    }

    @Test
    void everyAnswerIsAsRecorded() throws IOException {
        List<String> lines;
        try (InputStream in = requireNonNull(PgvectorTest.class.getResourceAsStream(RECORD))) {
            lines = new String(in.readAllBytes(), UTF_8).lines().toList();
        }
        assertThat(lines).hasSize(2 * QUERIES_PER_SEED);
        assertThat(differences(lines)).isEmpty();
    }

    @Test
    @Tag("deep")
    void everyAnswerIsThatOfARunningPgvector() throws Exception {
        assumeTrue(PostgresServer.isInstalled(), "PostgreSQL is not installed");
        try (var server = new PostgresServer();
                var postgres = new PostgresConnection(server.socketFile(), "postgres")) {
            assumeTrue(
                    postgres.run("create extension vector") instanceof Answer.Success,
                    "PostgreSQL lacks pgvector");
            if (Boolean.getBoolean("capstan.vectors.record"))
                Files.write(FOLDER.resolve(RECORD), transcript(postgres, RECORDED_SEED));
            List<String> differences = new ArrayList<>();
            for (long seed : Seeds.of("vectors", 10))
                for (String difference : differences(transcript(postgres, seed)))
                    differences.add("seed " + seed + ": " + difference);
            assertThat(differences).isEmpty();
        }
    }

    /// Each query, and in the next line its answer.
    private static List<String> transcript(PostgresConnection postgres, long seed)
            throws IOException {
        List<String> lines = new ArrayList<>();
        for (String query : VectorQueries.of(seed, QUERIES_PER_SEED))
            lines.addAll(List.of(query, text(postgres.run(query))));
        return lines;
    }

    private List<String> differences(List<String> transcript) {
        List<String> differences = new ArrayList<>();
        for (int i = 0; i < transcript.size(); i += 2) {
            String query = transcript.get(i);
            String expected = transcript.get(i + 1);
            String actual = text(Answer.of(capstan, query));
            if (!actual.equals(expected) && !areClose(expected, actual))
                differences.add(
                        "%s\n  pgvector: %s\n  Capstan:  %s\n".formatted(query, expected, actual));
        }
        return differences;
    }

    private static String text(Answer answer) {
        return switch (answer) {
            case Answer.Success success -> String.join("|", success.rows().getFirst());
            case Answer.Failure failure -> failure.state() + " " + failure.message();
        };
    }

    private static boolean areClose(String expected, String actual) {
        if (!expected.startsWith(DISTANCE) || !actual.startsWith(DISTANCE)) return false;
        double a = Double.parseDouble(expected.substring(DISTANCE.length()));
        double b = Double.parseDouble(actual.substring(DISTANCE.length()));
        return Double.isFinite(a) && Math.abs(a - b) <= TOLERANCE * Math.max(1, Math.abs(a));
    }
}
