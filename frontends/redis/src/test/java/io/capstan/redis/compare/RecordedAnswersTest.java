package io.capstan.redis.compare;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.redis.resp.Texts;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs generated commands in the shard program, and expects the replies and keyspace events that
/// Valkey 9.1 gave, except for the [Differences]. `scripts/live/redis-compared.sh --record` records
/// them.
@Tag("slow")
class RecordedAnswersTest {
    @Test
    void everyOutcomeIsAsRecorded() throws IOException {
        List<String> lines;
        try (InputStream in =
                new GZIPInputStream(getClass().getResourceAsStream("answers.txt.gz"))) {
            lines = Texts.of(Bytes.wrap(in.readAllBytes())).lines().toList();
        }
        List<List<String>> commands =
                Generator.commands(Comparison.RECORDED_SEED, Comparison.RECORDED_COMMANDS);
        assertThat(lines.getFirst())
                .as("the commands have changed: run scripts/live/redis-compared.sh --record")
                .isEqualTo(Integer.toString(commands.hashCode()));

        List<String> outcomes = Comparison.run(new ProgramServer(), commands);

        assertThat(Comparison.differences(commands, lines.subList(1, lines.size()), outcomes))
                .isEmpty();
    }
}
