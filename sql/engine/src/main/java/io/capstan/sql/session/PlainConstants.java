package io.capstan.sql.session;

import io.capstan.sql.parser.StatementShape;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.Statement;
import java.util.BitSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Finds the constants of a statement that are only values, so that a parameter would mean the
/// same: those that WHERE compares with a column, and those that a write assigns or adds to a
/// column.
///
/// Any other constant may shape the plan or the result, as in `ORDER BY 1`, `LIMIT 5`, `SELECT 'a'`
/// or the `substr(a, 2)` of an index.
final class PlainConstants {
    private static final List<String> COMPARISONS = List.of("=", "<>", "<", "<=", ">", ">=");
    private static final List<String> STEPS = List.of("+", "-");

    private final Set<Integer> positions = new TreeSet<>();

    private PlainConstants() {}

    /// Their indexes among the shape's constants.
    static BitSet of(Statement statement, StatementShape shape) {
        var plain = new PlainConstants();
        plain.inStatement(statement);
        var found = new BitSet();
        for (int i = 0; i < shape.constants().size(); i++)
            found.set(i, plain.positions.contains(shape.constants().get(i).position()));
        return found;
    }

    private void inStatement(Statement statement) {
        if (statement instanceof Query query && query.body() instanceof Query.Select select) {
            inCondition(select.where());
        } else if (statement instanceof Dml.Update update) {
            update.assignments().forEach(assignment -> inAssigned(assignment.value()));
            inCondition(update.where());
        } else if (statement instanceof Dml.Delete delete) {
            inCondition(delete.where());
        } else if (statement instanceof Dml.Insert insert
                && insert.source() != null
                && insert.source().body() instanceof Query.Values(List<List<Expr>> rows)
                && insert.source().equals(Query.of(insert.source().body()))) {
            rows.forEach(row -> row.forEach(this::add));
        }
    }

    private void inCondition(@Nullable Expr condition) {
        if (condition instanceof Expr.And and) and.operands().forEach(this::inCondition);
        else if (condition instanceof Expr.Or or) or.operands().forEach(this::inCondition);
        else if (condition instanceof Expr.Not not) inCondition(not.operand());
        else if (condition instanceof Expr.Binary binary && COMPARISONS.contains(binary.operator()))
            beside(binary.left(), List.of(binary.right()));
        else if (condition instanceof Expr.Between between)
            beside(between.operand(), List.of(between.low(), between.high()));
        else if (condition instanceof Expr.InList in) beside(in.operand(), in.items());
    }

    private void inAssigned(Expr value) {
        if (value instanceof Expr.Binary binary && STEPS.contains(binary.operator()))
            beside(binary.left(), List.of(binary.right()));
        else add(value);
    }

    private void beside(Expr column, List<Expr> values) {
        if (column instanceof Expr.ColumnRef) values.forEach(this::add);
    }

    /// `'5'::int` can have a parameter, but `int '5'` cannot.
    private void add(Expr value) {
        if (value instanceof Expr.IntegerLiteral
                || value instanceof Expr.DecimalLiteral
                || value instanceof Expr.StringLiteral) positions.add(value.position());
        else if (value instanceof Expr.Cast(Expr.StringLiteral text, _, int position)
                && position > text.position()) add(text);
    }
}
