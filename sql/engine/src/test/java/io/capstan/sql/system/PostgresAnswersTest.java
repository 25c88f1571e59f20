package io.capstan.sql.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.session.TestDatabase;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// Catalog queries return the rows that PostgreSQL 15 returns for the same schema.
///
/// `answers.txt` has a title, a query and its rows for each case. The rows were recorded with `psql
/// -At -P null=NULL` in a database named `capstan`, after `schema.sql`.
class PostgresAnswersTest {
    @TestFactory
    Stream<DynamicTest> catalogQueriesHaveTheRecordedAnswers() throws IOException {
        var database = new TestDatabase();
        database.execute(resource("schema.sql"));
        return Stream.of(resource("answers.txt").split("\n\n", -1))
                .map(text -> check(database, text.lines().toList()));
    }

    private static DynamicTest check(TestDatabase database, List<String> lines) {
        int divider = lines.indexOf("----");
        String query = String.join(" ", lines.subList(1, divider));
        List<String> expected = lines.subList(divider + 1, lines.size());
        return DynamicTest.dynamicTest(
                lines.getFirst(), () -> assertThat(database.rows(query)).isEqualTo(expected));
    }

    private static String resource(String name) throws IOException {
        try (InputStream in =
                Objects.requireNonNull(PostgresAnswersTest.class.getResourceAsStream(name))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
