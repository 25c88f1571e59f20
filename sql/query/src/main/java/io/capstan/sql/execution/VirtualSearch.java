package io.capstan.sql.execution;

import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.relation.RowCursor;
import io.capstan.sql.relation.VirtualTable;
import io.capstan.sql.type.ArrayValue;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// Reads at least those rows of a virtual table that `key` selects. Each is computed once for all
/// passes.
///
/// @param used the positions of the columns that the query reads
/// @param further other equalities. Many schemas can have a table of the same name, and a join must
///   not test them all for each row.
public record VirtualSearch(
        VirtualTable table,
        SlotList slots,
        BitSet used,
        @Nullable Restriction key,
        List<Equal> further,
        int stateSlot)
        implements Operator {
    /// A condition on the column at one position.
    public sealed interface Restriction {
        int column();
    }

    /// `column = value`.
    public record Equal(int column, Expression value) implements Restriction {}

    /// `column = ANY (array)`.
    public record AnyOf(int column, Expression array) implements Restriction {}

    /// A condition that reads only this column, which is a name.
    public record Passing(int column, Expression condition) implements Restriction {}

    /// `found` has the rows by the key's values, and then by the further ones.
    private record State(
            VirtualTable.Search search,
            Map<Set<Object>, Map<List<@Nullable Object>, List<@Nullable Object[]>>> found) {}

    /// A join forgets the rows of its keys when it has so many.
    private static final int MAX_KEPT_KEYS = 16_384;

    @Override
    public Cursor newCursor(Execution execution, int demand) {
        State state =
                execution.get(stateSlot) instanceof State known
                        ? known
                        : new State(table.search(execution.context(), used), new LinkedHashMap<>());
        execution.set(stateSlot, state);
        if (state.found().size() == MAX_KEPT_KEYS) state.found().clear();
        List<@Nullable Object> wanted = new ArrayList<>();
        for (Equal equal : further) wanted.add(equal.value().evaluate(execution));
        List<@Nullable Object[]> rows =
                state.found()
                        .computeIfAbsent(
                                keyValues(execution),
                                values -> grouped(find(state.search(), values, execution)))
                        .get(wanted);
        return rows == null ? Cursor.EMPTY : Cursor.over(RowCursor.of(rows), slots, execution);
    }

    private Set<Object> keyValues(Execution execution) {
        Set<Object> values = new LinkedHashSet<>();
        if (key instanceof Equal equal)
            Optional.ofNullable(equal.value().evaluate(execution)).ifPresent(values::add);
        if (key instanceof AnyOf any && any.array().evaluate(execution) instanceof ArrayValue array)
            for (Object element : array.elements()) if (element != null) values.add(element);
        return values;
    }

    private List<@Nullable Object[]> find(
            VirtualTable.Search search, Set<Object> values, Execution execution) {
        if (key == null) return search.all();
        if (!(key instanceof Passing(int column, Expression condition)))
            return search.withValues(key.column(), values);
        return search.withNames(
                column,
                name -> {
                    execution.step();
                    execution.set(slots.get(column), name);
                    return Objects.equals(condition.evaluate(execution), true);
                });
    }

    private Map<List<@Nullable Object>, List<@Nullable Object[]>> grouped(
            List<@Nullable Object[]> rows) {
        Map<List<@Nullable Object>, List<@Nullable Object[]>> groups = new LinkedHashMap<>();
        for (@Nullable Object[] row : rows) {
            List<@Nullable Object> values = new ArrayList<>(further.size());
            for (Equal equal : further) values.add(row[equal.column()]);
            groups.computeIfAbsent(values, _ -> new ArrayList<>()).add(row);
        }
        return groups;
    }

    @Override
    public ExplainDescription describe() {
        return ExplainDescription.of(
                "Virtual Scan on "
                        + table.name()
                        + (key == null ? "" : " by " + table.columns().get(key.column()).name()));
    }
}
