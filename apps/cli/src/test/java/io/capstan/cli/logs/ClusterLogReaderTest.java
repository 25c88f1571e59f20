package io.capstan.cli.logs;

import static io.capstan.cli.logs.CausalMergeTest.line;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.cli.status.AdminClient.AdminResponse;
import io.capstan.client.net.Address;
import io.capstan.server.telemetry.LogCursor;
import io.capstan.server.telemetry.LogLine;
import io.capstan.server.telemetry.LogPage;
import io.capstan.server.telemetry.StampedLine;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/// Tests what the user gets from nodes that answer, fail, restart and join.
class ClusterLogReaderTest {
    private static final Address ADMIN = new Address("127.0.0.1", 1);
    private static final Map<String, Address> ONE = Map.of("n1", ADMIN);
    private static final Map<String, Address> TWO = new TreeMap<>(Map.of("n1", ADMIN, "n2", ADMIN));
    private static final StampedLine LINE = line("n1", 5, 2_000, "a");

    private final ArrayDeque<CompletableFuture<Optional<AdminResponse>>> answers =
            new ArrayDeque<>();
    private final List<String> requested = new ArrayList<>();
    private final List<String> notices = new ArrayList<>();
    private final LineFilter filter =
            new LineFilter(Instant.ofEpochMilli(1_000), LogLine.Severity.INFO);
    private final ClusterLogReader reader =
            new ClusterLogReader(
                    (_, page) -> {
                        requested.add(page);
                        return answers.remove();
                    },
                    name -> new NodeLogReader(name, "", filter, notices::add));

    private void answer(int status, String body) {
        answers.add(
                CompletableFuture.completedFuture(Optional.of(new AdminResponse(status, body))));
    }

    private void answer(long dropped, boolean interrupted, StampedLine... lines) {
        answer(
                200,
                new LogPage(new LogCursor("a", 1, 0), dropped, interrupted, List.of(lines)).json());
    }

    private void silence() {
        answers.add(CompletableFuture.completedFuture(Optional.empty()));
    }

    @Test
    void aSilentNodeIsReportedOnceAndGoesOnFromItsCursor() {
        answer(0, false, LINE);
        silence();
        silence();
        answer(0, false);
        for (int round = 0; round < 4; round++) reader.readRound(ONE);
        assertThat(requested.getLast()).isEqualTo("/logs?after=a-1-0");
        assertThat(notices)
                .containsExactly("n1 does not answer; its lines are missing", "n1 answers again");
    }

    @Test
    void aRoundDoesNotWaitForANodeThatHasFailed() {
        answer(0, false);
        silence();
        reader.readRound(TWO);
        answer(0, false, LINE);
        answers.add(new CompletableFuture<>());
        assertThat(reader.readRound(TWO)).containsExactly(LINE);
    }

    @Test
    void anOldReleaseAndAStrangerAreNamed() {
        answer(404, "{}");
        answer(200, "<html>");
        assertThat(reader.readRound(TWO)).isEmpty();
        assertThat(reader.allAreFailing()).isTrue();
        assertThat(notices.getFirst()).startsWith("n1 runs a release that does not serve its log");
        assertThat(notices.getLast()).isEqualTo("n2 answers with something else than a log");
    }

    @Test
    void gapsAreReported() {
        answer(0, false);
        answer(12, true, LINE);
        reader.readRound(ONE);
        reader.readRound(ONE);
        assertThat(notices.getFirst()).startsWith("n1 has restarted without an orderly stop");
        assertThat(notices.getLast()).isEqualTo("n1 has dropped 12 lines before they were read");
    }

    @Test
    void linesAndGapsBeforeSinceAreLeftOut() {
        answer(12, false, line("n1", 4, 999, "old"), LINE);
        assertThat(reader.readRound(ONE)).containsExactly(LINE);
        assertThat(notices).isEmpty();
    }

    @Test
    void usersTextCannotControlTheTerminalOrForgeALine() {
        String text = "a" + (char) 0x1b + "[2J\nb" + (char) 0x9b + (char) 0x202e;
        for (boolean json : List.of(false, true)) {
            StringWriter out = new StringWriter();
            new LogPrinter(new PrintWriter(out), json).print(List.of(line("n1", 1, 0, text)), 1);
            assertThat(out.toString()).matches("[ -~]*\n").contains("[2J\\nb\\u009b\\u202e");
        }
    }
}
