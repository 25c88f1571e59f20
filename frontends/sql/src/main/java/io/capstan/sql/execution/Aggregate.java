package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.expression.SlotList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// GROUP BY with a hash table. Without keys there is one group, even for no rows.
///
/// A group is represented by the `slots` of its first row. The binder has checked that later
/// expressions use only what is equal in the whole group, so they need no rewriting.
public record Aggregate(
        Operator input,
        SlotList slots,
        List<Expression> keys,
        List<AggregateCall> calls,
        int memorySlot)
        implements Operator {
    private static final class Group {
        final @Nullable Object[] firstRow;
        final List<AggregateState> states;

        Group(Aggregate plan, MemoryBudget memory, Execution execution) {
            firstRow = plan.slots().save(execution);
            states =
                    plan.calls().stream()
                            .map(call -> new AggregateState(call, memory, execution))
                            .toList();
            memory.reserveHashEntry(firstRow);
        }
    }

    @Override
    public Cursor newCursor(Execution execution, int demand) {
        Iterator<Group> groups = readGroups(execution).iterator();
        return () -> {
            if (!groups.hasNext()) {
                return false;
            }
            execution.step();
            Group group = groups.next();
            slots.load(execution, group.firstRow);
            for (int i = 0; i < calls.size(); i++) {
                execution.set(calls.get(i).slot(), group.states.get(i).result());
            }
            return true;
        };
    }

    private Collection<Group> readGroups(Execution execution) {
        MemoryBudget memory = execution.renewMemory(memorySlot);
        Cursor rows = input.open(execution, ALL_ROWS);
        if (keys.isEmpty()) {
            var only = new Group(this, memory, execution);
            while (rows.next()) {
                only.states.forEach(AggregateState::add);
            }
            return List.of(only);
        }
        Map<List<@Nullable Object>, Group> groups = new LinkedHashMap<>();
        while (rows.next()) {
            List<@Nullable Object> key =
                    Expressions.hashKey(keys, Expressions.evaluate(keys, execution));
            Group group = groups.computeIfAbsent(key, _ -> new Group(this, memory, execution));
            group.states.forEach(AggregateState::add);
        }
        return groups.values();
    }

    @Override
    public ExplainDescription describe() {
        return ExplainDescription.of(keys.isEmpty() ? "Aggregate" : "HashAggregate", input)
                .with("Group Key", Expressions.sql(keys, ", "))
                .using(calls.stream().flatMap(call -> call.inputs().stream()).toList());
    }
}
