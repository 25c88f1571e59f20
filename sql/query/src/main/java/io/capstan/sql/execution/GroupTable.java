package io.capstan.sql.execution;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.spill.HashSorter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.ListIterator;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The groups of one pass of an [Aggregate].
///
/// Once the table is full, the rows of further groups wait in the temporary file. So do all rows if
/// the groups go on growing, as with `string_agg` or DISTINCT. Afterwards the waiting rows are read
/// by the hash of their key, and each of their groups is finished and forgotten in its turn.
final class GroupTable {
    /// The objects of a group, without its row and its states.
    private static final int GROUP_BYTES = 104;

    private final Aggregate plan;
    private final MemoryBudget owner;
    private final MemoryBudget memory;
    private final Execution execution;
    private final Supplier<@Nullable Bytes> statesOfRow;
    private final KeyBytes key = new KeyBytes();
    private final KeyNumbers numbers;

    /// By the numbers of their keys; null once one is finished.
    private final List<@Nullable Group> groups = new ArrayList<>();

    private @Nullable HashSorter waiting;

    /// At a shard, the states of the group that was returned last.
    private @Nullable WireWriter partialStates;

    /// A full table takes rows of its groups until it has this size; 0 once it has reached it.
    private long ceilingBytes;

    private final class Group {
        final @Nullable Object[] firstRow = plan.slots().save(execution);
        final List<AggregateState> states = new ArrayList<>(plan.calls().size());
        final MemoryBudget share = memory.newShare();

        Group() {
            share.reserve(firstRow);
            share.adjust(GROUP_BYTES);
            for (AggregateCall call : plan.calls())
                states.add(new AggregateState(call, share, execution));
        }

        /// Adds the row that is in the slots, or the rows that it stands for.
        void add(@Nullable Bytes partial) {
            if (partial == null) {
                for (int i = 0; i < states.size(); i++) states.get(i).add();
                return;
            }
            var in = new WireReader(partial);
            for (AggregateState state : states) state.merge(in);
        }

        void finish() {
            execution.step();
            plan.slots().load(execution, firstRow);
            if (partialStates != null) partialStates.clear();
            for (int i = 0; i < states.size(); i++) {
                if (partialStates != null) states.get(i).writePartial(partialStates);
                else execution.set(plan.calls().get(i).slot(), states.get(i).result());
            }
            share.releaseAll();
        }
    }

    /// `statesOfRow`: see [TableScan#partialStates].
    GroupTable(
            Aggregate plan,
            MemoryBudget owner,
            Execution execution,
            Supplier<@Nullable Bytes> statesOfRow) {
        this.statesOfRow = statesOfRow;
        this.plan = plan;
        this.owner = owner;
        this.execution = execution;
        memory = owner.newShare();
        numbers = new KeyNumbers(memory);
    }

    /// For a shard: the groups have [#partialStates] in place of results. Each has a real first
    /// row, also without keys, because the session computes and tests that row again.
    Cursor readPartially(Cursor rows) {
        partialStates = new WireWriter();
        if (!plan.keys().isEmpty()) return read(rows);
        if (!rows.next()) return Cursor.EMPTY;
        var only = new Group();
        groups.add(only);
        if (plan.calls().stream().allMatch(AggregateCall::countsAllRows)) count(rows, only);
        else do only.add(null); while (rows.next());
        return finish(groups);
    }

    /// From the present row on.
    private static void count(Cursor rows, Group group) {
        long count = 1;
        while (rows.next()) count++;
        for (AggregateState state : group.states) state.addCount(count);
    }

    /// Valid until the next group.
    Bytes partialStates() {
        return Objects.requireNonNull(partialStates).view(0);
    }

    /// Reads all rows, and returns their groups.
    Cursor read(Cursor rows) {
        if (plan.keys().isEmpty()) {
            var only = new Group();
            groups.add(only);
            while (rows.next()) only.add(statesOfRow.get());
            return finish(groups);
        }
        while (rows.next()) add();
        return groups();
    }

    /// Adds the row that is in the slots, for a caller that feeds several tables.
    void addRow() {
        if (!plan.keys().isEmpty()) add();
        else if (groups.isEmpty()) {
            groups.add(new Group());
            addTo(0);
        } else addTo(0);
    }

    /// The groups of the rows so far. No row may follow.
    Cursor groups() {
        if (plan.keys().isEmpty() && groups.isEmpty()) groups.add(new Group());
        return waiting == null
                ? finish(groups)
                : finishWaiting(waiting.batches()).followedBy(() -> finish(groups));
    }

    private void add() {
        key.of(plan.keys(), execution);
        if (waiting == null && memory.isFull()) {
            waiting = new HashSorter(owner, execution);
            ceilingBytes = memory.reservedBytes() + memory.reservedBytes() / 8;
        }
        if (waiting == null) {
            int number = numbers.add(key);
            if (number == groups.size()) groups.add(new Group());
            addTo(number);
            return;
        }
        if (memory.reservedBytes() > ceilingBytes) ceilingBytes = 0;
        int number = ceilingBytes == 0 ? KeyNumbers.ABSENT : numbers.find(key);
        if (number != KeyNumbers.ABSENT) addTo(number);
        else
            waiting.add(
                    currentKey(),
                    HashSorter.appended(plan.slots().save(execution), statesOfRow.get()));
    }

    private void addTo(int number) {
        Objects.requireNonNull(groups.get(number)).add(statesOfRow.get());
    }

    private List<@Nullable Object> currentKey() {
        return Expressions.hashKey(plan.keys(), Expressions.evaluate(plan.keys(), execution));
    }

    private Cursor finishWaiting(HashSorter.Batches batches) {
        return new Cursor() {
            private Cursor batch = Cursor.EMPTY;

            @Override
            public boolean next() {
                if (batch.next()) return true;
                if (!batches.nextBatch()) return false;
                batch = finish(readBatch(batches));
                return batch.next();
            }
        };
    }

    private List<@Nullable Group> readBatch(HashSorter.Batches batches) {
        Map<List<@Nullable Object>, Group> batch = new LinkedHashMap<>();
        for (var row = batches.nextRow(); row != null; row = batches.nextRow()) {
            execution.step();
            plan.slots().load(execution, row);
            batch.computeIfAbsent(currentKey(), this::takeGroup)
                    .add((Bytes) row[plan.slots().size()]);
        }
        return new ArrayList<>(batch.values());
    }

    private Group takeGroup(List<@Nullable Object> hashKey) {
        int number = numbers.find(key.of(hashKey));
        return number == KeyNumbers.ABSENT
                ? new Group()
                : Objects.requireNonNull(groups.set(number, null));
    }

    private static Cursor finish(List<@Nullable Group> complete) {
        ListIterator<@Nullable Group> remaining = complete.listIterator();
        return () -> {
            while (remaining.hasNext()) {
                Group group = remaining.next();
                if (group == null) continue;
                remaining.set(null);
                group.finish();
                return true;
            }
            return false;
        };
    }
}
