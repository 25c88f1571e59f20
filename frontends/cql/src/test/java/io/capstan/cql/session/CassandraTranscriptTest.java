package io.capstan.cql.session;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.json.Json;
import io.capstan.json.JsonText;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Replays what Cassandra 5.0.9 has answered: columns, types, rows, markers, error codes and
/// messages. A line with `instead` is an intended difference, of which only the code is compared.
///
/// `scripts/live/cql-compared.sh` says how to record the files.
@Tag("slow")
class CassandraTranscriptTest {
    @ParameterizedTest
    @ValueSource(strings = {"cases.jsonl", "generated.jsonl.gz"})
    void everyStatementGetsCassandrasAnswer(String file) throws IOException {
        var client = new TranscriptClient(new TestClient(TestClient.cluster(""), 1));
        List<String> lines = read(file);
        assertThat(lines).isNotEmpty();
        for (int number = 0; number < lines.size(); number++) {
            var line = (Json.Obj) JsonText.parse(lines.get(number));
            Json.Obj answer = client.run(line, 1000 + 10L * number);
            Json instead = line.get("instead");
            if (instead != null) answer.members().keySet().retainAll(List.of("error", "kind"));
            assertThat(answer)
                    .as("%s:%d: %s", file, number + 1, line.get("cql"))
                    .isEqualTo(instead == null ? line.get("answer") : instead);
        }
    }

    private List<String> read(String file) throws IOException {
        try (InputStream stored = requireNonNull(getClass().getResourceAsStream(file));
                InputStream in = file.endsWith(".gz") ? new GZIPInputStream(stored) : stored) {
            return new String(in.readAllBytes(), UTF_8).lines().toList();
        }
    }
}
