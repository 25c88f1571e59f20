package io.capstan.cli.bench;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.bench.kv.BenchResult;
import io.capstan.bench.kv.KvLoad;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.quorum.ReplicaCount;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class BenchJsonTest {
    private static final SortedMap<String, Long> ERRORS = new TreeMap<>(Map.of("A", 1L, "B", 2L));

    private static String json(List<BenchResult.SecondResult> seconds) {
        KvLoad load =
                new KvLoad(
                        KvLoad.LoadOperation.PUT,
                        Consistency.LINEARIZABLE,
                        ReplicaCount.AS_TABLE,
                        100,
                        50,
                        Duration.ZERO,
                        Duration.ofSeconds(2),
                        false,
                        1,
                        1);
        BenchResult result =
                new BenchResult(
                        load,
                        8,
                        1,
                        2,
                        5,
                        0.5,
                        1,
                        2,
                        3,
                        ERRORS,
                        OptionalDouble.of(0.25),
                        OptionalDouble.empty(),
                        seconds);
        return BenchJson.of(Optional.empty(), result);
    }

    @Test
    void numbersHaveFixedDigitsAndTheUnavailableIsLeftOut() {
        assertThat(json(List.of()))
                .isEqualTo(
                        "{\"op\":\"put\",\"in_flight\":8,\"connections\":1,\"value_bytes\":100,\"keys\":50,"
                                + "\"seconds\":2.000,\"operations\":5,\"throughput\":2.5,\"p50_millis\":0.5000,"
                                + "\"p99_millis\":1.0000,\"p999_millis\":2.0000,\"max_millis\":3.0000,"
                                + "\"client_cpu_seconds_per_1000\":0.250000,\"errors\":{\"A\":1,\"B\":2}}");
    }

    @Test
    void resultsBySecondTakeTheNameOfTheDuration() {
        assertThat(json(List.of(new BenchResult.SecondResult(4, 1.5, ERRORS))))
                .contains("\"keys\":50,\"measured_seconds\":2.000,")
                .endsWith("},\"seconds\":[{\"operations\":4,\"p99_millis\":1.5000,\"errors\":3}]}");
    }
}
