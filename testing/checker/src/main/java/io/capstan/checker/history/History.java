package io.capstan.checker.history;

import java.util.Arrays;
import java.util.LinkedHashSet;

/// The operations of a history in the order of their invocation, stored in columns: about forty
/// bytes each, so that millions fit into a small heap.
///
/// Versions, times and marks are stored only for workloads that use them.
///
/// Invariants
/// 1. `invoked` rises from row to row; `completed` is later than `invoked`, or [#NEVER].
/// 2. Values, keys and processes are numbers; equal numbers are equal values. Number 0 is nil.
/// 3. A read's first value is what it read if its outcome is OK, and nil otherwise; what a read of
///    a collection found is in `elements` instead.
public final class History {
    /// The completion of an operation whose outcome is unknown: later than every event.
    public static final int NEVER = Integer.MAX_VALUE;

    /// Elements of a collection that are shown to people.
    private static final int MAX_SHOWN = 12;

    private final HistoryWorkload workload;
    private final boolean keyed;
    private final int initial;
    private final int events;
    private final int skipped;
    private final ValueInterner values;
    private final ValueInterner keys;
    private final ValueInterner processes;
    private final RegisterOperationKind[] kind;
    private final OperationOutcome[] outcome;
    private final int[] process;
    private final int[] key;
    private final int[] first;
    private final int[] second;
    private final int[] invoked;
    private final int[] completed;
    private final int[] lines;
    private final OperationMetadata metadata;

    History(
            HistoryWorkload workload,
            boolean keyed,
            int initial,
            int events,
            int skipped,
            ValueInterner values,
            ValueInterner keys,
            ValueInterner processes,
            RegisterOperationKind[] kind,
            OperationOutcome[] outcome,
            int[] process,
            int[] key,
            int[] first,
            int[] second,
            int[] invoked,
            int[] completed,
            int[] lines,
            OperationMetadata margin) {
        this.workload = workload;
        this.keyed = keyed;
        this.initial = initial;
        this.events = events;
        this.skipped = skipped;
        this.values = values;
        this.keys = keys;
        this.processes = processes;
        this.kind = kind;
        this.outcome = outcome;
        this.process = process;
        this.key = key;
        this.first = first;
        this.second = second;
        this.invoked = invoked;
        this.completed = completed;
        this.lines = lines;
        this.metadata = margin;
    }

    /// Number of operations.
    public int size() {
        return kind.length;
    }

    /// Number of events read, including those of processes that are not clients.
    public int events() {
        return events;
    }

    /// Number of events of processes that are not clients.
    public int skippedEvents() {
        return skipped;
    }

    public HistoryWorkload workload() {
        return workload;
    }

    /// Whether operations have keys, either by their workload or in this history.
    public boolean isKeyed() {
        return keyed;
    }

    /// Number of distinct keys; one for workloads without keys, none for an empty history.
    public int keyCount() {
        return keys.size();
    }

    /// Number of distinct values, nil and the initial value included.
    public int valueCount() {
        return values.size();
    }

    /// The number of the initial value of every key.
    public int initial() {
        return initial;
    }

    /// The number of the process of a row; one session each.
    public int process(int row) {
        return process[row];
    }

    /// Number of distinct processes.
    public int processCount() {
        return processes.size();
    }

    public Value processName(int number) {
        return processes.value(number);
    }

    /// The number of the key of a row.
    public int keyOf(int row) {
        return key[row];
    }

    public RegisterOperationKind kind(int row) {
        return kind[row];
    }

    public OperationOutcome outcome(int row) {
        return outcome[row];
    }

    /// The number of the value that was read or written, or that a compare-and-set expected.
    public int first(int row) {
        return first[row];
    }

    /// The number of the value that a compare-and-set writes.
    public int second(int row) {
        return second[row];
    }

    public int invoked(int row) {
        return invoked[row];
    }

    /// Number of the completing event; [#NEVER] if the outcome is unknown.
    public int completed(int row) {
        return completed[row];
    }

    /// The source line of an event; 0 if it has no source.
    public int line(int event) {
        return lines[event];
    }

    /// Whether the version that a row wrote or read is known.
    public boolean hasVersion(int row) {
        return metadata.hasVersion(row);
    }

    /// The version that a row wrote or read; larger is newer, within a key.
    public long version(int row) {
        return metadata.version(row);
    }

    public boolean hasTime(int event) {
        return metadata.hasTime(event);
    }

    /// When an event happened, in nanoseconds on the one clock of the history.
    public long time(int event) {
        return metadata.time(event);
    }

    /// Whether a row is marked as a final read: nothing is written after it.
    public boolean isFinalRead(int row) {
        return metadata.isFinalRead(row);
    }

    /// Whether a write appends its value to that of the key, instead of replacing it (`kv` only).
    public boolean isAppend(int row) {
        return metadata.isAppend(row);
    }

    /// Whether a write was sent more than once, so that two copies of it may exist.
    public boolean wasRetried(int row) {
        return metadata.wasRetried(row);
    }

    /// Whether a write names the values that it had seen.
    public boolean hasContext(int row) {
        return metadata.hasContext(row);
    }

    /// The values that a write had seen of its key.
    public int[] context(int row) {
        return metadata.context(row);
    }

    /// The elements that a read of a collection found, in its order, repetitions included.
    public int[] elements(int row) {
        return metadata.elements(row);
    }

    public Value value(int number) {
        return values.value(number);
    }

    public Value key(int number) {
        return keys.value(number);
    }

    /// The value that a row read or wrote; of a large collection only the first elements.
    public Value firstValue(int row) {
        boolean collects =
                workload.readsCollections()
                        && kind(row) == RegisterOperationKind.READ
                        && outcome(row) == OperationOutcome.OK;
        return collects ? collection(elements(row)) : values.value(first[row]);
    }

    private Value collection(int[] numbers) {
        LinkedHashSet<Value> some = new LinkedHashSet<>();
        for (int i = 0; i < Math.min(numbers.length, MAX_SHOWN); i++) {
            some.add(values.value(numbers[i]));
        }
        if (numbers.length > MAX_SHOWN) {
            some.add(new Value.Symbol("...(" + numbers.length + ")"));
        }
        return new Value.SetValue(some);
    }

    /// The operation of a row, for explanations.
    public HistoryOperation operation(int row) {
        return new HistoryOperation(
                row,
                processes.value(process[row]),
                kind(row),
                keys.value(key[row]),
                firstValue(row),
                values.value(second[row]),
                outcome(row),
                invoked[row],
                completed[row]);
    }

    /// Who ran a row, and when.
    public OperationSpan span(int row) {
        return new OperationSpan(
                processes.value(process[row]),
                outcome[row],
                invoked[row],
                completed[row],
                line(invoked[row]),
                completed[row] == NEVER ? 0 : line(completed[row]));
    }

    /// The rows of each key, in order; keys in order of their first appearance.
    public int[][] rowsByKey() {
        int[] counts = new int[keys.size()];
        for (int k : key) {
            counts[k]++;
        }
        int[][] rows = new int[counts.length][];
        for (int k = 0; k < rows.length; k++) {
            rows[k] = new int[counts[k]];
        }
        Arrays.fill(counts, 0);
        for (int row = 0; row < key.length; row++) {
            int k = key[row];
            rows[k][counts[k]++] = row;
        }
        return rows;
    }
}
