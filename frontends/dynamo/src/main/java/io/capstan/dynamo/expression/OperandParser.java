package io.capstan.dynamo.expression;

import io.capstan.dynamo.value.Value;
import io.capstan.dynamo.value.ValueType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;

/// Parses what all expression languages share: paths, values and calls.
abstract class OperandParser {
    /// The most operators and functions in an expression, which also limits its nesting. More are
    /// refused.
    static final int MAX_OPERATORS = 300;

    private static final List<String> KEYWORDS =
            List.of("AND", "OR", "NOT", "BETWEEN", "IN", "SET", "ADD", "DELETE");
    static final List<String> CONDITION_FUNCTIONS =
            List.of(
                    "attribute_exists",
                    "attribute_not_exists",
                    "attribute_type",
                    "begins_with",
                    "contains");
    static final List<String> UPDATE_FUNCTIONS = List.of("if_not_exists", "list_append");

    /// Stands for an operand with a fault, so that parsing can go on.
    static final Path FAULTY = Path.of("");

    final Tokens tokens;
    private final Placeholders placeholders;
    private int operators;

    OperandParser(Tokens tokens, Placeholders placeholders) {
        this.tokens = tokens;
        this.placeholders = placeholders;
    }

    /// The operand that a known function gives in this language.
    abstract Operand function(String name, List<Operand> arguments);

    final Operand operand() {
        if (tokens.peek().equals("(")) {
            int open = 0;
            while (tokens.accept("(")) open++;
            if (open > 1) redundantParentheses();
            Operand inner = operand();
            for (; open > 0; open--) tokens.expect(")");
            return inner;
        }
        if (tokens.peek().startsWith(":")) return value();
        if (!isAtCall()) return path();
        String name = tokens.take();
        boolean isKnown =
                name.equals("size")
                        || CONDITION_FUNCTIONS.contains(name)
                        || UPDATE_FUNCTIONS.contains(name);
        if (!isKnown) tokens.fault("Invalid function name; function: " + name);
        List<Operand> arguments = arguments();
        return isKnown ? function(name, arguments) : FAULTY;
    }

    final boolean isAtCall() {
        return isName(tokens.peek()) && tokens.peek(1).equals("(");
    }

    private static boolean isName(String token) {
        return Tokens.isLetter(token.charAt(0))
                && !KEYWORDS.contains(token.toUpperCase(Locale.ROOT));
    }

    final List<Operand> arguments() {
        countOperator();
        tokens.expect("(");
        List<Operand> arguments = new ArrayList<>();
        do arguments.add(operand());
        while (tokens.accept(","));
        tokens.expect(")");
        return arguments;
    }

    final Operand value() {
        if (!tokens.peek().startsWith(":") || tokens.peek().length() == 1)
            throw tokens.syntaxError();
        String key = tokens.take();
        Value value = placeholders.value(key);
        if (value != null) return new Operand.Constant(value);
        return faulty(
                "An expression attribute value used in expression is not defined; attribute value: "
                        + key);
    }

    final Path path() {
        List<Path.Step> steps = new ArrayList<>();
        steps.add(member());
        while (true) {
            if (tokens.accept(".")) steps.add(member());
            else if (tokens.accept("[")) steps.add(element());
            else break;
        }
        if (steps.size() > Value.MAX_DEPTH)
            tokens.fault(
                    "The document path has too many nesting levels; nesting levels: "
                            + steps.size());
        return new Path(steps);
    }

    private Path.Step member() {
        String token = tokens.peek();
        if (token.startsWith("#") && token.length() > 1) {
            String name = placeholders.name(tokens.take());
            if (name != null) return new Path.Member(name);
            tokens.fault(
                    "An expression attribute name used in the document path is not defined; attribute name: "
                            + token);
            return new Path.Member(token);
        }
        if (!isName(token)) throw tokens.syntaxError();
        if (ReservedWords.contains(token))
            tokens.fault("Attribute name is a reserved keyword; reserved keyword: " + token);
        return new Path.Member(tokens.take());
    }

    private Path.Step element() {
        if (!Tokens.isDigit(tokens.peek().charAt(0))) throw tokens.syntaxError();
        String digits = tokens.take();
        tokens.expect("]");
        if (digits.length() <= 10 && Long.parseLong(digits) <= Integer.MAX_VALUE)
            return new Path.Element(Integer.parseInt(digits));
        tokens.fault("List index is not within the allowable range; index: [" + digits + "]");
        return new Path.Element(0);
    }

    final void countOperator() {
        if (++operators > MAX_OPERATORS)
            throw tokens.invalid(
                    "The expression contains too many operators; operator count: " + operators);
    }

    final Path faulty(String message) {
        tokens.fault(message);
        return FAULTY;
    }

    final void redundantParentheses() {
        tokens.fault("The expression has redundant parentheses;");
    }

    final Path wrongCount(String function, List<Operand> arguments) {
        return faulty(
                "Incorrect number of operands for operator or function; operator or function: "
                        + function
                        + ", number of operands: "
                        + arguments.size());
    }

    final Path requirePath(String function, Operand operand) {
        return operand instanceof Path path
                ? path
                : faulty(
                        "Operator or function requires a document path; operator or function: "
                                + function);
    }

    /// Checks the operand's type if the expression alone tells it.
    final void requireType(String function, Operand operand, Predicate<ValueType> isFit) {
        ValueType type =
                switch (operand) {
                    case Operand.Constant constant -> constant.value().type();
                    case Operand.Size _, Operand.Arithmetic _ -> ValueType.N;
                    case Operand.ListAppend _ -> ValueType.L;
                    case Path _, Operand.IfNotExists _ -> null;
                };
        if (type != null && !isFit.test(type))
            tokens.fault(
                    "Incorrect operand type for operator or function; operator or function: "
                            + function
                            + ", operand type: "
                            + type);
    }
}
