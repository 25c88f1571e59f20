package io.capstan.server.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/// Checks that `docs/reference/metrics.md` and `docs/operate/operations.md` match the exported
/// metrics and log events.
class OperationsPageTest {
    private final String page;

    OperationsPageTest() throws IOException {
        page =
                Files.readString(Path.of("../../docs/reference/metrics.md"))
                        + Files.readString(Path.of("../../docs/operate/operations.md"));
    }

    private String rows(String beginning) {
        return page.lines()
                .filter(line -> line.startsWith(beginning))
                .collect(Collectors.joining("\n"));
    }

    @Test
    void theMetricsTableMatchesTheCode() {
        assertThat(rows("| `capstan_"))
                .isEqualTo(
                        Arrays.stream(Metric.values())
                                .map(OperationsPageTest::row)
                                .collect(Collectors.joining("\n")));
    }

    @Test
    void theEventsTableMatchesTheCode() {
        assertThat(rows("| `capstan."))
                .isEqualTo(
                        Arrays.stream(LogEventKind.values())
                                .map(OperationsPageTest::row)
                                .collect(Collectors.joining("\n")));
    }

    @Test
    void theLimitsMatchTheCode() {
        assertThat(page)
                .contains(
                        "the first " + ShardMetrics.MAX_SHARDS + " replicas",
                        "the first " + ShardMetrics.MAX_FOLLOWERS + " pairs",
                        "the first " + ShardMetrics.MAX_MEMBERS + " nodes",
                        "the " + StatisticsMetrics.MAX_TABLES + " largest",
                        String.format(Locale.ROOT, "%,d", TraceBuffer.CAPACITY) + " stages",
                        String.format(
                                Locale.ROOT,
                                "%,d lines or %d MiB",
                                LogBuffer.MAX_LINES,
                                LogBuffer.MAX_BYTES >> 20),
                        String.format(Locale.ROOT, "%,d characters", LogBuffer.MAX_TEXT_CHARS),
                        LogEvents.MAX_PER_WINDOW + " lines");
    }

    @Test
    void theSpansMatchTheCode() {
        List<String> words = Arrays.stream(Span.Kind.values()).map(Span.Kind::word).toList();
        assertThat(words).allSatisfy(word -> assertThat(page).contains("- `" + word + "`: "));
    }

    private static String row(Metric metric) {
        return "| "
                + String.join(
                        " | ",
                        "`" + metric.exposed() + "`",
                        metric.kind().name().toLowerCase(Locale.ROOT),
                        metric.labels().stream()
                                .map(label -> "`" + label + "`")
                                .collect(Collectors.joining(", ")),
                        metric.doc())
                + " |";
    }

    private static String row(LogEventKind kind) {
        return "| `" + kind.code() + "` | " + kind.level().getName() + " | " + kind.doc() + " |";
    }
}
