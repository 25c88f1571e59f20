package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.error.SqlException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;

/// Replays each [Transcript] as a test with the name of its rule.
class TranscriptTest {
    @TestFactory
    List<DynamicTest> statementsAreAnsweredAsPostgresAnswersThem() throws IOException {
        List<DynamicTest> tests = new ArrayList<>();
        for (Path file : Transcript.files()) {
            for (Transcript transcript : Transcript.read(file))
                tests.add(DynamicTest.dynamicTest(transcript.rule(), () -> replay(transcript)));
        }
        return tests;
    }

    private static void replay(Transcript transcript) {
        var db = new TestDatabase();
        assertThat(transcript.replay(sql -> answer(db, sql)).lines())
                .as(transcript.rule())
                .containsExactlyElementsOf(transcript.text().lines().toList());
    }

    private static List<String> answer(TestDatabase db, String sql) {
        try {
            TestDatabase.Result result = db.execute(sql);
            if (!result.columns().isEmpty()) return result.lines();
            String lastWord = result.tag().substring(result.tag().lastIndexOf(' ') + 1);
            return Transcript.count(lastWord.matches("\\d+") ? Long.parseLong(lastWord) : 0);
        } catch (SqlException error) {
            return Transcript.error(
                    error.state().code(), error.getMessage(), error.detail(), error.position());
        }
    }
}
