package io.capstan.sql.binder;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.execution.Compute;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.Labels;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/// The output columns of a SELECT, followed by the further expressions that ORDER BY, GROUP BY and
/// DISTINCT ON need. Those clauses refer to entries by their index.
final class TargetList {
    private final ExpressionBinder binder;
    private final List<NamedValue> entries;
    private final int outputCount;

    TargetList(ExpressionBinder binder, List<NamedValue> outputs) {
        this.binder = binder;
        this.entries = new ArrayList<>(outputs);
        this.outputCount = outputs.size();
    }

    List<NamedValue> entries() {
        return entries;
    }

    List<NamedValue> outputs() {
        return List.copyOf(entries.subList(0, outputCount));
    }

    boolean isOutput(int index) {
        return index < outputCount;
    }

    Expression value(int index) {
        return entries.get(index).value();
    }

    List<Expression> values(List<Integer> indexes) {
        return indexes.stream().map(this::value).toList();
    }

    void replace(int index, Expression value) {
        entries.set(index, entries.get(index).with(value));
    }

    /// Finds or adds the entries that the items of a clause mean, and makes them comparable.
    List<Integer> resolve(List<Expr> items, Clause clause) {
        SelectListBinder.checkLength(items.size());
        List<Integer> indexes = new ArrayList<>();
        for (Expr item : items) {
            int index =
                    byName(item, clause)
                            .or(() -> byNumber(item, clause, outputCount))
                            .orElseGet(() -> byValue(item, clause));
            var operand = new Operand(value(index), Exprs.start(item));
            replace(
                    index,
                    clause == Clause.ORDER_BY
                            ? binder.coercions().sortable(operand)
                            : binder.coercions().groupable(operand));
            indexes.add(index);
        }
        return indexes;
    }

    /// A bare name means an output column, except that GROUP BY prefers a column of FROM.
    private Optional<Integer> byName(Expr item, Clause clause) {
        if (!(item instanceof Expr.ColumnRef(List<String> qualifier, String name, _))
                || !qualifier.isEmpty()) {
            return Optional.empty();
        }
        if (clause == Clause.GROUP_BY
                && binder.scope().names().columns().stream()
                        .anyMatch(column -> column.name().equals(name))) {
            return Optional.empty();
        }
        List<Integer> found =
                IntStream.range(0, outputCount)
                        .filter(i -> entries.get(i).name().equals(name))
                        .boxed()
                        .toList();
        if (found.stream().anyMatch(i -> !Expressions.same(value(i), value(found.getFirst())))) {
            throw new SqlException(
                            SqlState.AMBIGUOUS_COLUMN,
                            clause.label() + " \"" + name + "\" is ambiguous")
                    .at(item.position());
        }
        return found.stream().findFirst();
    }

    static Optional<Integer> byNumber(Expr item, Clause clause, int outputCount) {
        return switch (item) {
            case Expr.IntegerLiteral(long number, _) when number >= 1 && number <= outputCount ->
                    Optional.of((int) number - 1);
            case Expr.IntegerLiteral(long number, int position) when number == (int) number ->
                    throw new SqlException(
                                    SqlState.INVALID_COLUMN_REFERENCE,
                                    clause.label()
                                            + " position "
                                            + number
                                            + " is not in select list")
                            .at(position);
            case Expr.IntegerLiteral _,
                    Expr.DecimalLiteral _,
                    Expr.StringLiteral _,
                    Expr.BooleanLiteral _,
                    Expr.NullLiteral _ ->
                    throw new SqlException(
                                    SqlState.SYNTAX_ERROR,
                                    "non-integer constant in " + clause.label())
                            .at(item.position());
            default -> Optional.empty();
        };
    }

    private int byValue(Expr item, Clause clause) {
        Operand operand = binder.in(clause).operand(item);
        for (int i = 0; i < entries.size(); i++) {
            if (Expressions.same(value(i), operand.value())) {
                return i;
            }
        }
        entries.add(new NamedValue(ColumnNames.of(item), operand.value(), operand.position()));
        return entries.size() - 1;
    }

    void makeUnknownsText() {
        for (int i = 0; i < outputCount; i++) {
            replace(i, binder.coercions().textIfUnknown(entries.get(i).operand()));
        }
    }

    /// Replaces an entry by a slot, and returns what computes it. An entry stays as it is if it is
    /// in a slot of this query already, or still waits for a type.
    Optional<Compute.Output> moveToSlot(int index, boolean shownInExplain) {
        NamedValue entry = entries.get(index);
        if (entry.type().isUnknown()
                || (entry.value() instanceof SlotValue value && binder.calls().isOwn(value))) {
            return Optional.empty();
        }
        int slot = binder.state().slots.allocate();
        replace(
                index,
                binder.state()
                        .computedValue(
                                slot,
                                entry.type(),
                                shownInExplain ? entry.value().sql() : Labels.ofName(entry.name()),
                                entry.position()));
        return Optional.of(new Compute.Output(entry.value(), slot));
    }
}
