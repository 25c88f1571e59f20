package io.capstan.sql.binder;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.DynamicTest.dynamicTest;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.session.TestDatabase;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// Replays transcripts that were recorded from PostgreSQL 15. A paragraph starts with the rule that
/// it shows. Below each statement, indented, are its columns and rows, or its error.
class QueryTranscriptTest {
    private static final String INDENT = "  ";

    @TestFactory
    Stream<DynamicTest> queriesAnswerAsInPostgres() {
        return Stream.of("names.txt", "expressions.txt", "joins.txt", "grouping.txt")
                .flatMap(QueryTranscriptTest::paragraphs);
    }

    private static Stream<DynamicTest> paragraphs(String file) {
        var db = new TestDatabase();
        db.execute(resource("schema.sql"));
        return Stream.of(resource(file).split("\n\n", -1))
                .map(paragraph -> paragraph.lines().toList())
                .map(lines -> dynamicTest(lines.getFirst(), () -> replay(db, lines)));
    }

    private static void replay(TestDatabase db, List<String> lines) {
        for (int i = 1; i < lines.size(); ) {
            String statement = lines.get(i++);
            List<String> expected = new ArrayList<>();
            while (i < lines.size() && lines.get(i).startsWith(INDENT)) {
                expected.add(lines.get(i++).substring(INDENT.length()));
            }
            assertThat(answer(db, statement)).as("%s", statement).isEqualTo(expected);
        }
    }

    static List<String> answer(TestDatabase db, String statement) {
        try {
            TestDatabase.Result result = db.execute(statement);
            List<String> lines = new ArrayList<>(result.lines());
            if (!result.columns().isEmpty()) {
                lines.addFirst(
                        result.columns().stream()
                                .map(column -> column.name() + " " + column.type().name())
                                .collect(joining(", ", "(", ")")));
            }
            return lines;
        } catch (SqlException e) {
            String position = e.position() == SqlException.NO_POSITION ? "" : " at " + e.position();
            return List.of("error " + e.state().code() + position + ": " + e.getMessage());
        }
    }

    static String resource(String name) {
        try (InputStream in = requireNonNull(QueryTranscriptTest.class.getResourceAsStream(name))) {
            return new String(in.readAllBytes(), UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
