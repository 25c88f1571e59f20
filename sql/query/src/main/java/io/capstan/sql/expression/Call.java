package io.capstan.sql.expression;

import io.capstan.sql.function.FunctionBody;
import io.capstan.sql.function.ResolvedCall;
import io.capstan.sql.function.Volatility;
import io.capstan.sql.type.LargeValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.Values;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// A call of a scalar function or an operator. The operands have the types that it expects.
public record Call(ResolvedCall function, List<Expression> operands, Notation notation)
        implements Expression {
    /// How the call is written.
    public enum Notation {
        FUNCTION,
        OPERATOR,
        KEYWORD,
        /// In its [KeywordForm], if it has one.
        STANDARD
    }

    public boolean isInfix(String symbol) {
        return operands.size() == 2 && function.name().equals(symbol) && !function.hasOwnOrder();
    }

    @Override
    public SqlType type() {
        return function.resultType();
    }

    @Override
    public @Nullable Object evaluate(Execution execution) {
        if (function.definition().body() instanceof FunctionBody.Binary body)
            return evaluateBinary(body, execution);
        if (function.definition().body() instanceof FunctionBody.OctetLength
                && operands.getFirst() instanceof SlotValue column
                && execution.get(column.slot()) instanceof LargeValue large)
            return (long) large.length();
        return function.invoke(execution.functions(), Expressions.evaluate(operands, execution));
    }

    private @Nullable Object evaluateBinary(FunctionBody.Binary body, Execution execution) {
        Object left = evaluate(operands.get(0), execution);
        if (!Values.isSmall(left)) return evaluateLarge(left, execution);
        Object right = evaluate(operands.get(1), execution);
        if (left == null || right == null) return null;
        return Values.isSmall(right)
                ? body.apply(left, right)
                : function.invoke(execution.functions(), left, right);
    }

    /// Most operands are leaves, and a test of the class costs less than a call through the
    /// interface.
    private static @Nullable Object evaluate(Expression operand, Execution execution) {
        if (operand instanceof SlotValue column) return column.evaluate(execution);
        if (operand instanceof Parameter parameter) return parameter.evaluate(execution);
        if (operand instanceof Constant constant) return constant.value();
        return operand.evaluate(execution);
    }

    /// The node is charged for the left operand while it waits for the right one.
    private @Nullable Object evaluateLarge(@Nullable Object left, Execution execution) {
        long bytes = operands.get(0) instanceof SlotValue ? 0 : Values.sizeBytes(left);
        execution.adjustOperands(bytes);
        Object right = Expressions.evaluate(operands.subList(1, 2), execution)[0];
        execution.adjustOperands(-bytes);
        return function.invoke(execution.functions(), left, right);
    }

    @Override
    public Object attributes() {
        return function.name();
    }

    @Override
    public Volatility volatility() {
        return function.volatility();
    }

    @Override
    public String sql() {
        String name = function.name();
        return switch (notation) {
            case FUNCTION -> plainSql();
            case STANDARD ->
                    KeywordForm.of(
                                    name,
                                    function.argumentTypes(),
                                    i ->
                                            operands.get(i) instanceof Constant(String text, _)
                                                    ? text
                                                    : "")
                            .map(this::sql)
                            .orElseGet(this::plainSql);
            case OPERATOR ->
                    "("
                            + (operands.size() == 1 ? function.operatorSql() + " " : "")
                            + Expressions.sql(operands, " " + function.operatorSql() + " ")
                            + ")";
            case KEYWORD -> name.toUpperCase(Locale.ROOT);
        };
    }

    private String plainSql() {
        return function.sql(operands.stream().map(Expression::sql).toList());
    }

    private String sql(KeywordForm form) {
        var text = new StringBuilder();
        form.write(text::append, i -> text.append(operands.get(i).sql()));
        return text.toString();
    }
}
