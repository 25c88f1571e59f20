package io.capstan.cli.logs;

import io.capstan.server.telemetry.StampedLine;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/// Merges lines that arrive in rounds, so that no line is released before one of its causes. In a
/// round, every node is asked for all its new lines; the next round begins after the last answer.
///
/// Sorting each round is not enough: n1 answers, then logs a line and sends a message; n2 logs the
/// effect and answers. The cause comes one round after its effect. But it comes no later, because
/// it was logged before that round began. So a line of round 5 is released after round 6, unless a
/// line of round 6 or earlier has a smaller stamp and is still held.
///
/// Lines of round 7 never hold it, so a busy node with a slow clock cannot stop the others.
final class CausalMerge {
    private record Held(StampedLine line, long round) {}

    private List<Held> held = new ArrayList<>();
    private long round;

    /// Takes the lines of the next round, and returns those whose causes have all been returned.
    List<StampedLine> addRound(List<StampedLine> lines) {
        round++;
        for (StampedLine line : lines) held.add(new Held(line, round));
        held.sort(Comparator.comparing(Held::line, StampedLine.CAUSAL_ORDER));
        List<StampedLine> released = new ArrayList<>();
        List<Held> kept = new ArrayList<>();
        // The earliest round with a line that sorts before this one and is kept or still to come.
        long openRound = round + 1;
        for (Held next : held) {
            if (next.round + 1 < openRound) {
                released.add(next.line);
            } else {
                kept.add(next);
                openRound = Math.min(openRound, next.round);
            }
        }
        held = kept;
        return released;
    }
}
