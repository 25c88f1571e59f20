package io.capstan.sql.table.write;

import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.RowExpression;
import io.capstan.sql.binder.RowScope;
import io.capstan.sql.binder.StatementBinder;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.execution.Cursor;
import io.capstan.sql.execution.Filter;
import io.capstan.sql.execution.Operator;
import io.capstan.sql.execution.SourceOperator;
import io.capstan.sql.execution.TableColumns;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.LogicalExpression;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.schema.CheckConstraint;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Checks new NOT NULL and CHECK constraints as a filter on a scan. So the shards test their rows,
/// and send only those that fail.
public record ConstraintScan(WriteContext context, TableDefinition table) {
    private record Violation(RowExpression test, Supplier<SqlException> error) {}

    /// Fails for the first row that violates one of them. The caller has excluded other writers.
    public void run(List<TableColumn> notNull, List<CheckConstraint> checks) {
        StoredTable stored = context.writable(table).stored();
        StatementBinder binder = StatementBinder.forDefinitions(context.names());
        RowScope scope = binder.scope(table.name(), stored.columns());
        var errors = new ConstraintErrors(stored, context.functions());
        List<Violation> violations = new ArrayList<>();
        for (TableColumn column : notNull) {
            RowExpression value =
                    scope.value(
                            Parser.parseExpression(Identifiers.quote(column.name())), Clause.CHECK);
            violations.add(new Violation(is(value, null), () -> errors.existingNull(column)));
        }
        for (CheckConstraint check :
                checks.stream().sorted(Comparator.comparing(CheckConstraint::name)).toList())
            violations.add(
                    new Violation(
                            is(scope.condition(check.condition(), Clause.CHECK), false),
                            () -> errors.existingRowFails(check)));
        Execution execution = binder.finish().start(context, new Object[0]);
        Cursor failing = anyOf(violations, stored).open(execution, Operator.ALL_ROWS);
        if (failing.next())
            // A volatile check may pass when it is evaluated again.
            throw violations.stream()
                    .filter(violation -> violation.test().expression().holds(execution))
                    .findFirst()
                    .orElse(violations.getLast())
                    .error()
                    .get();
        context.transaction().advanceSnapshot();
    }

    /// Whether [#run] can check it. `IS NULL` also holds for a composite value of null fields.
    public static boolean canCheck(TableColumn notNull) {
        return notNull.type().kind() != TypeKind.RECORD;
    }

    private static RowExpression is(RowExpression operand, @Nullable Boolean expected) {
        return new RowExpression(
                new LogicalExpression.Is(operand.expression(), expected, false), operand.slots());
    }

    private static Operator anyOf(List<Violation> violations, StoredTable stored) {
        var test =
                new RowExpression(
                        LogicalExpression.or(
                                violations.stream().map(each -> each.test().expression()).toList()),
                        violations.getFirst().test().slots());
        var used = new BitSet();
        test.columns().forEach(used::set);
        return new Filter(
                new SourceOperator.OfTable(
                        new TableColumns(stored, stored.name(), test.slots(), used, new BitSet())),
                List.of(test.expression()));
    }
}
