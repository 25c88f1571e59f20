package io.capstan.kafka.compare;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/// 20,000 seeded calls get the answers that Kafka 4.4.0 gave. [Transcript] says what is not
/// compared, and comments that begin with "Intended" mark the differences. After a change to the
/// calls, run `scripts/live/kafka-compared.sh --record`.
final class RecordedAnswersTest {
    @Test
    void seededCallsGetTheAnswersOfKafka() throws IOException {
        var server = new SimulatedServer(1);
        List<Transcript> rounds =
                IntStream.range(0, Comparison.ROUNDS)
                        .mapToObj(round -> new Round(server, round).run())
                        .toList();
        List<String> differences =
                Comparison.differences(
                        rounds, requireNonNull(getClass().getResourceAsStream("answers.txt.gz")));
        assertThat(String.join("\n", differences)).isEmpty();
    }
}
