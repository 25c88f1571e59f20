package io.capstan.cli.logs;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.server.telemetry.LogLine;
import io.capstan.server.telemetry.LogStamp;
import io.capstan.server.telemetry.StampedLine;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

/// Tests the order in which `--follow` prints lines.
class CausalMergeTest {
    private final CausalMerge merge = new CausalMerge();

    static StampedLine line(String node, long stamp, long wallMillis, String body) {
        Instant time = Instant.ofEpochMilli(wallMillis);
        return new StampedLine(
                new LogStamp(stamp, stamp),
                new LogLine(time, LogLine.Severity.INFO, node, "", "", body, Map.of()));
    }

    @Test
    void aCauseComesFirstAlthoughItsClockIsAheadAndItArrivesARoundLater() {
        StampedLine cause = line("n2", 10, 900, "cause");
        StampedLine effect = line("n1", 11, 200, "effect");
        assertThat(merge.addRound(List.of(effect))).isEmpty();
        assertThat(merge.addRound(List.of(cause))).isEmpty();
        assertThat(merge.addRound(List.of())).containsExactly(cause, effect);
    }

    @Test
    void aBusyNodeWithASlowClockDoesNotHoldTheOthers() {
        StampedLine ahead = line("n1", 1_000, 1_000, "ahead");
        merge.addRound(List.of(ahead, line("n2", 1, 1, "")));
        merge.addRound(List.of(line("n2", 2, 2, "")));
        assertThat(merge.addRound(List.of(line("n2", 3, 3, "")))).contains(ahead);
    }

    /// Three nodes with skewed clocks log and exchange messages between the requests of a round.
    @Test
    void everyLineIsReleasedOnceAndAfterItsCauses() {
        Random random = new Random(1);
        long[] stamps = {0, 5_000, 300};
        int[][] known = new int[3][3];
        List<int[]> causes = new ArrayList<>();
        List<List<StampedLine>> unread =
                List.of(new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        List<StampedLine> released = new ArrayList<>();
        for (int round = 0; round < 500; round++) {
            List<StampedLine> answers = new ArrayList<>();
            for (List<StampedLine> asked : unread) {
                for (int step = 0; round < 490 && step < 3; step++) {
                    int node = random.nextInt(3);
                    int sender = random.nextInt(3) == 0 ? random.nextInt(3) : node;
                    stamps[node] = Math.max(stamps[node], stamps[sender]) + 1 + random.nextInt(9);
                    for (int i = 0; i < 3; i++)
                        known[node][i] = Math.max(known[node][i], known[sender][i]);
                    unread.get(node).add(line("" + node, stamps[node], 0, "" + causes.size()));
                    causes.add(known[node].clone());
                    known[node][node]++;
                }
                answers.addAll(asked);
                asked.clear();
            }
            released.addAll(merge.addRound(answers));
        }
        int[] printed = new int[3];
        for (StampedLine one : released) {
            int[] needed = causes.get(Integer.parseInt(one.line().body()));
            for (int i = 0; i < 3; i++) assertThat(printed[i]).isGreaterThanOrEqualTo(needed[i]);
            printed[Integer.parseInt(one.line().node())]++;
        }
        assertThat(released).hasSameSizeAs(causes).doesNotHaveDuplicates();
    }
}
