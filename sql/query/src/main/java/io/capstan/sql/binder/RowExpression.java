package io.capstan.sql.binder;

import io.capstan.sql.expression.Composite;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.SlotList;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.type.SqlType;
import java.util.BitSet;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// An expression over the rows of a [RowScope].
public record RowExpression(Expression expression, SlotList slots) {
    public @Nullable Object evaluate(Execution execution, @Nullable Object[] row) {
        slots.load(execution, row);
        return expression.evaluate(execution);
    }

    public SqlType type() {
        return expression.type();
    }

    /// The positions in the row that the expression reads.
    public List<Integer> columns() {
        return positionsOf(Expressions.slots(expression));
    }

    /// Those of them that its text names, which a whole row does not. It must have no subquery.
    public List<Integer> namedColumns() {
        var named = new BitSet();
        addNamedSlots(expression, named);
        return positionsOf(named);
    }

    private static void addNamedSlots(Expression node, BitSet named) {
        if (!Expressions.anyMatch(node, Composite.NewRow::hasStoredText)) node.addSlotsTo(named);
        else if (!Composite.NewRow.hasStoredText(node))
            node.operands().forEach(operand -> addNamedSlots(operand, named));
    }

    private List<Integer> positionsOf(BitSet read) {
        return IntStream.range(0, slots.size())
                .filter(i -> read.get(slots.get(i)))
                .boxed()
                .toList();
    }

    public boolean isImmutable() {
        return !Expressions.anyMatch(expression, node -> node.volatility() != Volatility.IMMUTABLE);
    }

    public boolean isVolatile() {
        return Expressions.isVolatile(expression);
    }

    /// Text that means the same when it is parsed and bound again.
    public String sql() {
        return expression.sql();
    }

    public String comparableText() {
        return Expressions.comparableText(expression);
    }
}
