package io.capstan.recording.operation;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/// The operations of all clients, in the order in which they happened. An operation is recorded
/// before it is sent and again after its response arrived, so the recorded order of two operations
/// is true.
///
/// Invariants
/// 1. Each operation is recorded once as begun and at most once as ended, in that order.
/// 2. A process has at most one open operation; after an unknown outcome it is never used again.
///
/// Not thread-safe.
public final class RunHistory {
    /// The name of the table under test.
    public static final String TABLE = "verify";

    /// Maximum number of operations in a run; clients stop there.
    public static final int MAX_OPERATIONS = 2_000_000;

    /// An operation, why it did not succeed (empty if it did), and how often it was sent.
    public record Entry(ClientOperation operation, String reason, int attempts) {}

    private final List<Entry> entries = new ArrayList<>();
    private final List<Integer> order = new ArrayList<>();
    private long lastProcess;
    private long quiescentNanos = Long.MAX_VALUE;

    /// Marks the point at which all faults have ended, all replicas are equal, and nothing will be
    /// written any more.
    public void markQuiescent(long nanos) {
        quiescentNanos = nanos;
    }

    /// Whether [#markQuiescent] was called; then the later reads show the final values.
    public boolean isQuiescent() {
        return quiescentNanos < Long.MAX_VALUE;
    }

    /// The time of [#markQuiescent]; [Long#MAX_VALUE] if it was not called.
    long quiescentNanos() {
        return quiescentNanos;
    }

    /// An unused process id.
    public long newProcess() {
        return ++lastProcess;
    }

    public boolean isFull() {
        return entries.size() >= MAX_OPERATIONS;
    }

    /// Records the start of an operation; returns its number.
    public int begin(ClientOperation operation) {
        entries.add(new Entry(operation, "", 0));
        order.add(entries.size() - 1);
        return entries.size() - 1;
    }

    /// Records the end of an operation, after its outcome was applied.
    public void end(int number, String reason, int attempts) {
        entries.set(number, new Entry(entries.get(number).operation(), reason, attempts));
        order.add(-1 - number);
    }

    /// The operations, by start time.
    public List<Entry> entries() {
        return List.copyOf(entries);
    }

    /// The history of the keys with this prefix.
    public RunHistory ofKeys(String prefix) {
        RunHistory part = new RunHistory();
        part.quiescentNanos = quiescentNanos;
        int[] numbers = new int[entries.size()];
        for (int mark : order) {
            Entry entry = entries.get(mark >= 0 ? mark : -1 - mark);
            if (!entry.operation().key().startsWith(prefix)) continue;
            if (mark >= 0) numbers[mark] = part.begin(entry.operation());
            else part.end(numbers[-1 - mark], entry.reason(), entry.attempts());
        }
        return part;
    }

    /// All keys that operations used.
    public List<String> keys() {
        TreeSet<String> keys = new TreeSet<>();
        entries.forEach(e -> keys.add(e.operation().key()));
        return List.copyOf(keys);
    }

    /// Replays all starts and ends in order.
    public void replay(OperationObserver watch) {
        for (int mark : order) {
            if (mark >= 0) watch.invoked(entries.get(mark).operation());
            else watch.completed(entries.get(-1 - mark).operation());
        }
    }
}
