package io.capstan.dynamo.expression;

import io.capstan.dynamo.value.Value;
import io.capstan.dynamo.value.ValueJson;
import io.capstan.dynamo.value.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Parses condition, filter and key condition expressions, and projections. `NOT` binds more
/// tightly than `AND`, and that more than `OR`.
public final class ConditionParser extends OperandParser {
    private static final int MAX_IN_OPERANDS = 100;

    private int depth;
    private @Nullable ItemCondition lastInParentheses;

    private ConditionParser(Tokens tokens, Placeholders placeholders) {
        super(tokens, placeholders);
    }

    /// `parameter` names the expression in errors.
    public static ItemCondition parse(String parameter, String text, Placeholders placeholders) {
        ConditionParser parser = new ConditionParser(new Tokens(parameter, text), placeholders);
        ItemCondition condition = parser.disjunction();
        parser.tokens.finish();
        return condition;
    }

    public static PathTree projection(String text, Placeholders placeholders) {
        ConditionParser parser =
                new ConditionParser(new Tokens("ProjectionExpression", text), placeholders);
        List<Path> paths = new ArrayList<>();
        do paths.add(parser.path());
        while (parser.tokens.accept(","));
        parser.tokens.finish();
        return PathTree.of(paths, parser.tokens.context());
    }

    private ItemCondition disjunction() {
        List<ItemCondition> parts = new ArrayList<>();
        do parts.add(conjunction());
        while (acceptOperator("OR"));
        return parts.size() == 1 ? parts.getFirst() : new ItemCondition.Any(parts);
    }

    private ItemCondition conjunction() {
        List<ItemCondition> parts = new ArrayList<>();
        do parts.add(negation());
        while (acceptOperator("AND"));
        return parts.size() == 1 ? parts.getFirst() : new ItemCondition.All(parts);
    }

    private boolean acceptOperator(String word) {
        if (!tokens.accept(word)) return false;
        countOperator();
        return true;
    }

    private ItemCondition negation() {
        if (acceptOperator("NOT")) return new ItemCondition.Not(negation());
        if (tokens.peek().equals("(") && !isAtOperandInParentheses()) return inParentheses();
        if (isAtCall() && CONDITION_FUNCTIONS.contains(tokens.peek()) && !isComparedAfter(1))
            return call();
        return comparison();
    }

    private boolean isAtOperandInParentheses() {
        return isComparedAfter(0);
    }

    /// Whether a comparison follows the parentheses that open so many tokens ahead.
    private boolean isComparedAfter(int ahead) {
        int open = 0;
        do {
            String token = tokens.peek(ahead++);
            if (token.equals("<EOF>")) return false;
            open += token.equals("(") ? 1 : token.equals(")") ? -1 : 0;
        } while (open > 0);
        return comparator(tokens.peek(ahead)).isPresent();
    }

    private static Optional<Operator> comparator(String token) {
        return Operator.withSymbol(token.toUpperCase(Locale.ROOT));
    }

    @SuppressWarnings("ReferenceEquality") // the very condition, not an equal one
    private ItemCondition inParentheses() {
        if (++depth > MAX_OPERATORS)
            throw tokens.invalid("The expression has redundant parentheses;");
        tokens.expect("(");
        ItemCondition inner = disjunction();
        tokens.expect(")");
        depth--;
        if (inner == lastInParentheses) redundantParentheses();
        lastInParentheses = inner;
        return inner;
    }

    private ItemCondition comparison() {
        String function = isAtCall() ? tokens.peek() : null;
        List<Operand> operands = new ArrayList<>(List.of(operand()));
        Operator operator = comparator(tokens.peek()).orElse(null);
        if (operator == null && function == null) throw tokens.syntaxError();
        if (operator == null)
            return new ItemCondition.Comparison(
                    Operator.EXISTS, misused(Objects.requireNonNull(function)));
        tokens.take();
        if (operator == Operator.IN) {
            operands.addAll(arguments());
        } else {
            countOperator();
            operands.add(operand());
        }
        if (operator == Operator.BETWEEN) {
            tokens.expect("AND");
            operands.add(operand());
        }
        return checked(operator, operands);
    }

    private ItemCondition call() {
        Operator operator = Operator.withSymbol(tokens.take()).orElseThrow();
        List<Operand> arguments = arguments();
        if (operator.accepts(arguments.size())) return checked(operator, arguments);
        return new ItemCondition.Comparison(
                Operator.EXISTS, wrongCount(operator.symbol(), arguments));
    }

    private ItemCondition checked(Operator operator, List<Operand> operands) {
        String symbol = operator.symbol();
        if (operands.getFirst() instanceof Path first && operands.lastIndexOf(first) > 0)
            tokens.fault(
                    "The first operand must be distinct from the remaining operands for this operator or function; operator: "
                            + symbol
                            + ", first operand: "
                            + first);
        switch (operator) {
            case EQ, NE, CONTAINS -> {}
            case LT, LE, GT, GE, BETWEEN ->
                    operands.forEach(each -> requireType(symbol, each, ValueType::isOrdered));
            case IN -> {
                if (operands.size() > MAX_IN_OPERANDS + 1)
                    tokens.fault(
                            "The IN operator is provided with too many operands; number of operands: "
                                    + (operands.size() - 1));
            }
            case EXISTS, NOT_EXISTS -> requirePath(symbol, operands.getFirst());
            case HAS_TYPE -> checkTypeName(operands.get(1));
            case BEGINS_WITH ->
                    operands.forEach(each ->
                            requireType(
                                    symbol,
                                    each,
                                    type -> type == ValueType.S || type == ValueType.B));
        }
        if (operator == Operator.BETWEEN) checkBounds(operands.get(1), operands.get(2));
        return new ItemCondition.Comparison(operator, operands);
    }

    private void checkTypeName(Operand operand) {
        requireType("attribute_type", operand, type -> type == ValueType.S);
        if (!(operand instanceof Operand.Constant(Value value)))
            tokens.fault(
                    "Incorrect operand type for operator or function; operator or function: attribute_type, operand type: {NS,SS,L,BS,N,M,B,BOOL,NULL,S}");
        else if (value instanceof Value.Text name && ValueType.named(name.text()).isEmpty())
            tokens.fault(
                    "Invalid attribute type name found; type: "
                            + name.text()
                            + ", valid types: { B,NULL,SS,BOOL,L,BS,N,NS,S,M }");
    }

    private void checkBounds(Operand lower, Operand upper) {
        if (!(lower instanceof Operand.Constant(Value.Scalar low)
                && upper instanceof Operand.Constant(Value.Scalar high))) return;
        if (low.type() == high.type() && low.compareTo(high) <= 0) return;
        String rule =
                low.type() == high.type()
                        ? "upper bound to be greater than or equal to lower bound"
                        : "same data type for lower and upper bounds";
        tokens.fault(
                "The BETWEEN operator requires "
                        + rule
                        + "; lower bound operand: "
                        + shown(low)
                        + ", upper bound operand: "
                        + shown(high));
    }

    private static String shown(Value.Scalar value) {
        return "AttributeValue: {" + value.type() + ":" + ValueJson.text(value) + "}";
    }

    @Override
    Operand function(String name, List<Operand> arguments) {
        if (UPDATE_FUNCTIONS.contains(name))
            return faulty(
                    "The function is not allowed in a condition expression; function: " + name);
        if (!name.equals("size")) return misused(name);
        if (arguments.size() != 1) return wrongCount(name, arguments);
        requireType(
                name,
                arguments.getFirst(),
                type -> type != ValueType.N && type != ValueType.BOOL && type != ValueType.NULL);
        return new Operand.Size(arguments.getFirst());
    }

    private Operand misused(String function) {
        return faulty(
                "The function is not allowed to be used this way in an expression; function: "
                        + function);
    }
}
