package io.capstan.sim.program;

import io.capstan.core.Bytes;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.simulation.ExternalWorkload;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;

/// What clients have learned of the list in one partition, and its laws.
///
/// 1. A position has one number, and a number one position: nothing runs twice or is overwritten.
/// 2. An operation sees all elements that were known when it began.
/// 3. A number that was refused, or whose deadline was cancelled, is never there.
/// 4. A deadline runs, and not before its time.
public final class ListHistory {
    final Bytes partition;

    private final ExternalWorkload.Run run;
    private final TreeMap<Long, Long> numberAt = new TreeMap<>();
    private final TreeMap<Long, Long> positionOf = new TreeMap<>();
    private final TreeSet<Long> withoutEffect = new TreeSet<>();
    private final TreeSet<Long> unknown = new TreeSet<>();

    /// The times of the deadlines that were set, and that nobody has tried to cancel.
    private final TreeMap<Long, Long> deadlines = new TreeMap<>();

    public ListHistory(ExternalWorkload.Run run, Bytes partition) {
        this.run = run;
        this.partition = partition;
    }

    public long knownLength() {
        return numberAt.isEmpty() ? 0 : numberAt.lastKey() + 1;
    }

    /// `lengthBefore`: the known length when the operation began.
    public void appended(long number, long position, long lengthBefore) {
        require(
                position >= lengthBefore,
                number
                        + " was appended at "
                        + position
                        + ", but the list already had "
                        + lengthBefore
                        + " elements");
        seen(number, position);
    }

    public void hadNoEffect(long number) {
        withoutEffect.add(number);
        require(
                !positionOf.containsKey(number),
                number + " was said to have had no effect, but is in the list");
    }

    public void isUnknown(long number) {
        unknown.add(number);
    }

    void deadlineSet(long number, long atMillis) {
        deadlines.put(number, atMillis);
    }

    Optional<Long> takeDeadlineToCancel() {
        return Optional.ofNullable(deadlines.pollLastEntry()).map(Map.Entry::getKey);
    }

    boolean hasRunAllDeadlines() {
        return positionOf.keySet().containsAll(deadlines.keySet());
    }

    /// `output`: that of [ListPrograms#READ], which was asked for at least `wanted` elements.
    void read(Bytes output, long wanted, long lengthBefore) {
        if (output.isEmpty()) {
            require(
                    lengthBefore < wanted,
                    "a read found fewer than the " + lengthBefore + " known elements");
            return;
        }
        long length = output.longAt(0);
        int elements = output.length() / (2 * Long.BYTES);
        require(
                length == elements,
                "a read found the length " + length + " and " + elements + " elements");
        found(
                LongStream.range(0, elements)
                        .mapToObj(i -> output.longAt((int) (1 + 2 * i) * Long.BYTES))
                        .toList(),
                lengthBefore);
        for (int position = 0; position < elements; position++) {
            long number = output.longAt((1 + 2 * position) * Long.BYTES);
            long millis = output.longAt((2 + 2 * position) * Long.BYTES);
            Long due = deadlines.get(number);
            if (due == null) continue;
            require(
                    millis >= due,
                    "the deadline of " + number + " ran at " + millis + " instead of " + due);
            run.marks().accept(ProgramsPlan.Mark.DEADLINE_RAN);
        }
    }

    /// A read has found the whole list.
    public void found(List<Long> numbers, long lengthBefore) {
        require(
                numbers.size() >= lengthBefore,
                "a read found "
                        + numbers.size()
                        + " elements, but "
                        + lengthBefore
                        + " were known");
        for (int position = 0; position < numbers.size(); position++)
            seen(numbers.get(position), position);
    }

    private void seen(long number, long position) {
        long other = numberAt.computeIfAbsent(position, _ -> number);
        long first = positionOf.computeIfAbsent(number, _ -> position);
        require(other == number, "position " + position + " had both " + other + " and " + number);
        require(first == position, number + " was at both " + first + " and " + position);
        require(
                !withoutEffect.contains(number),
                number + " is in the list, but was said to have had no effect");
        if (unknown.remove(number))
            run.marks().accept(ProgramsPlan.Mark.UNKNOWN_PROGRAM_TOOK_EFFECT);
    }

    private void require(boolean holds, String otherwise) {
        if (!holds)
            run.violations()
                    .report(
                            ViolationCollector.LINEARIZABILITY,
                            "in the list " + partition + ", " + otherwise);
    }
}
