package io.capstan.acceptance.counts;

import java.util.List;
import java.util.Locale;
import java.util.function.ToLongFunction;

/// The work of one operation in a node.
record Counts(long bytecodes, long allocatedBytes, long threadChanges) {
    private static final double TOLERANCE = 0.05;

    /// Timers add their work to many samples, the more so on a busy machine. A few have lost some
    /// to the next sample.
    static Counts fifthPercentile(List<Counts> samples) {
        return new Counts(
                fifthPercentile(samples, Counts::bytecodes),
                fifthPercentile(samples, Counts::allocatedBytes),
                fifthPercentile(samples, Counts::threadChanges));
    }

    private static long fifthPercentile(List<Counts> samples, ToLongFunction<Counts> count) {
        return samples.stream().mapToLong(count).sorted().toArray()[samples.size() / 20];
    }

    /// A gain that is not recorded would hide a later loss, so it counts too. On a busy machine,
    /// the system adds changes of thread.
    boolean agreeWith(Counts recorded) {
        return !exceeds(recorded)
                && !recorded.exceeds(this)
                && threadChanges <= 3 * recorded.threadChanges + 1;
    }

    private boolean exceeds(Counts other) {
        return exceeds(bytecodes, other.bytecodes) || exceeds(allocatedBytes, other.allocatedBytes);
    }

    private static boolean exceeds(long count, long other) {
        return count > other * (1 + TOLERANCE);
    }

    /// Reads what [#toCells] has written.
    static Counts fromCells(String cells) {
        String[] numbers = cells.replaceAll("[ ,]", "").split("\\|", -1);
        return new Counts(
                Long.parseLong(numbers[0]), Long.parseLong(numbers[1]), Long.parseLong(numbers[2]));
    }

    String toCells() {
        return String.format(
                Locale.ROOT, "%,d | %,d | %,d", bytecodes, allocatedBytes, threadChanges);
    }
}
