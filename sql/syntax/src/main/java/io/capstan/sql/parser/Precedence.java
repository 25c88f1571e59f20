package io.capstan.sql.parser;

/// How tightly operators bind, from weakest to strongest.
enum Precedence {
    NONE,
    OR,
    AND,
    NOT,
    IS,
    COMPARISON,
    /// BETWEEN, IN, LIKE, ILIKE and SIMILAR TO.
    PREDICATE,
    OTHER_OPERATOR,
    ADDITION,
    MULTIPLICATION,
    EXPONENT,
    TIME_ZONE,
    COLLATE,
    SIGN,
    CAST;

    /// The precedence of the current token when it follows an operand.
    static Precedence ahead(Tokens in) {
        return switch (in.syntax()) {
            case "or" -> OR;
            case "and" -> AND;
            case "is", "isnull", "notnull" -> IS;
            case "=", "<>", "<", "<=", ">", ">=" -> COMPARISON;
            case "not" -> isPredicate(in.following()) ? PREDICATE : NONE;
            case "operator" -> OTHER_OPERATOR;
            case "+", "-" -> ADDITION;
            case "*", "/", "%" -> MULTIPLICATION;
            case "^" -> EXPONENT;
            case "at" -> TIME_ZONE;
            case "collate" -> COLLATE;
            case "::" -> CAST;
            case "" -> in.at(Token.Kind.OPERATOR) ? OTHER_OPERATOR : NONE;
            default -> isPredicate(in.current()) ? PREDICATE : NONE;
        };
    }

    boolean exceeds(Precedence other) {
        return compareTo(other) > 0;
    }

    /// Whether `a op b op c` is valid without parentheses.
    boolean isAssociative() {
        return this != IS && this != COMPARISON && this != PREDICATE;
    }

    static boolean isPredicate(Token token) {
        return switch (token.syntax()) {
            case "between", "in", "like", "ilike", "similar" -> true;
            default -> false;
        };
    }
}
