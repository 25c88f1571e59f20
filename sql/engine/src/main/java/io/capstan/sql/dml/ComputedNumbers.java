package io.capstan.sql.dml;

import io.capstan.sql.binder.Assignments;
import io.capstan.sql.execution.Compute;
import io.capstan.sql.execution.Subquery;
import io.capstan.sql.expression.CachedExpression;
import io.capstan.sql.expression.Call;
import io.capstan.sql.expression.Composite;
import io.capstan.sql.expression.Conditional;
import io.capstan.sql.expression.Conversion;
import io.capstan.sql.expression.Execution;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.expression.Let;
import io.capstan.sql.expression.SlotValue;
import io.capstan.sql.table.write.WriteContext;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/// Finds the numbers that SET has computed from rows, for the row that `execution` has just
/// evaluated. A replay of a tentative transaction computes them anew.
///
/// They are arithmetic on the column itself, as in `n = n + 1`, and [Totals] of tables, as in `n =
/// (SELECT count(*) …)`. A number that is merely looked up, or chosen by CASE, is none.
record ComputedNumbers(Assignments assignments, Destination destination, Execution execution) {
    private static final List<String> ARITHMETIC = List.of("+", "-", "*", "/");

    /// By the positions of their columns, the formulas of these numbers; see
    /// [WriteContext#assignValues].
    Map<Integer, String> formulas() {
        Map<Integer, String> formulas = new TreeMap<>();
        for (int i = 0; i < assignments.columns().size(); i++) {
            int position = assignments.columns().get(i);
            if (isNumber(destination.column(position).orElseThrow().type()))
                formula(assignments.values().get(i), assignments.slots().get(position), false)
                        .ifPresent(formula -> formulas.put(position, formula));
        }
        return formulas;
    }

    /// Empty unless the number is computed. The column's own slot counts only as an operand of
    /// arithmetic.
    private Optional<String> formula(Expression value, int ownSlot, boolean isOperand) {
        return switch (value) {
            case Conversion cast -> formula(cast.operand(), ownSlot, isOperand);
            case CachedExpression cached -> formula(cached.operand(), ownSlot, isOperand);
            case Let let -> formula(let.body(), ownSlot, isOperand);
            case Conditional.Case choice -> ofChosenBranch(choice, ownSlot, isOperand);
            case Conditional.Coalesce _ -> {
                for (int i = 0; i < value.operands().size(); i++) {
                    Expression operand = value.operands().get(i);
                    Optional<String> formula =
                            formula(operand, ownSlot, isOperand)
                                    .map(("choice " + i + ": ")::concat);
                    if (formula.isPresent() || operand.evaluate(execution) != null) yield formula;
                }
                yield Optional.empty();
            }
            case Call call -> isArithmetic(call) ? ofArithmetic(call, ownSlot) : Optional.empty();
            case Subquery subquery -> ofTotal(subquery, subquery.output());
            case SlotValue old when old.slot() == ownSlot ->
                    Optional.of(WriteContext.OLD).filter(_ -> isOperand);
            case Composite.Field(SlotValue row, int index) -> ofField(row, index);
            default -> Optional.empty();
        };
    }

    private Optional<String> ofChosenBranch(
            Conditional.Case choice, int ownSlot, boolean isOperand) {
        List<Expression> conditions = choice.conditions();
        int branch = 0;
        while (branch < conditions.size() && !conditions.get(branch).holds(execution)) branch++;
        Expression chosen =
                branch < conditions.size() ? choice.results().get(branch) : choice.otherwise();
        return formula(chosen, ownSlot, isOperand).map(("branch " + branch + ": ")::concat);
    }

    private static boolean isNumber(SqlType type) {
        return type.base().category() == 'N';
    }

    static boolean isArithmetic(Call call) {
        return ARITHMETIC.contains(call.function().definition().name());
    }

    private Optional<String> ofArithmetic(Call call, int ownSlot) {
        List<Optional<String>> formulas =
                call.operands().stream().map(operand -> formula(operand, ownSlot, true)).toList();
        if (formulas.stream().allMatch(Optional::isEmpty)) return Optional.empty();
        return Optional.of(
                joined(
                        call,
                        i -> formulas.get(i).orElseGet(() -> ofOperand(call.operands().get(i)))));
    }

    private static String joined(Call call, IntFunction<String> operand) {
        return IntStream.range(0, call.operands().size())
                .mapToObj(operand)
                .collect(Collectors.joining(", ", call.function().definition().name() + "(", ")"));
    }

    /// The row's other columns may be counters too, so they stand for themselves. All else stands
    /// for its value, which a condition may have chosen.
    private String ofOperand(Expression operand) {
        return switch (operand) {
            case Conversion cast when isNumber(cast.operand().type()) -> ofOperand(cast.operand());
            case Call call
                    when isArithmetic(call)
                            && call.operands().stream().allMatch(each -> isNumber(each.type())) ->
                    joined(call, i -> ofOperand(call.operands().get(i)));
            case SlotValue column when isOfRow(column) -> inputOf(column);
            default -> Expressions.isVolatile(operand) ? WriteContext.UNKNOWN : valueOf(operand);
        };
    }

    private boolean isOfRow(SlotValue column) {
        return IntStream.range(0, destination.width())
                .anyMatch(i -> assignments.slots().get(i) == column.slot());
    }

    /// An alias or a view may have another name for it.
    private String inputOf(SlotValue column) {
        return IntStream.range(0, destination.width())
                .filter(i -> assignments.slots().get(i) == column.slot())
                .mapToObj(destination::column)
                .flatMap(Optional::stream)
                .map(own -> WriteContext.input(own.name()))
                .collect(Collectors.joining());
    }

    private String valueOf(Expression operand) {
        Object value = operand.evaluate(execution);
        return value == null
                ? "null"
                : TextFormat.encode(operand.type(), value, TypeContext.UTC).utf8();
    }

    /// As in `(n, total) = (SELECT count(*), sum(price) …)`.
    private Optional<String> ofField(SlotValue row, int index) {
        for (Compute.Output each : assignments.subqueries()) {
            Expression value =
                    each.value() instanceof CachedExpression cached
                            ? cached.operand()
                            : each.value();
            if (each.slot() == row.slot()
                    && value instanceof Subquery subquery
                    && subquery.output() instanceof Composite.NewRow fields)
                return ofTotal(subquery, fields.operands().get(index));
        }
        return Optional.empty();
    }

    private Optional<String> ofTotal(Subquery subquery, Expression output) {
        return Totals.of(subquery.root())
                .filter(totals -> totals.isTotal(output))
                .map(totals ->
                        WriteContext.AGGREGATE
                                + " "
                                + subquery.number()
                                + ": "
                                + totals.sql()
                                + inputsOf(subquery));
    }

    private String inputsOf(Subquery subquery) {
        return Expressions.references(subquery.operands()).stream()
                .map(this::inputOf)
                .distinct()
                .sorted()
                .collect(Collectors.joining());
    }
}
