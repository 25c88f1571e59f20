package io.capstan.sql.binder;

/// An expression that is ready to be printed, with what decides about parentheses around it.
///
/// @param operator that of an infix [Shape#OPERATOR]; otherwise empty
record PrintedExpression(Shape shape, String operator, Runnable writer) {
    /// The classes of expressions that the pretty form treats alike.
    enum Shape {
        COLUMN,
        CONSTANT,
        CALL,
        ENCLOSED,
        OPERATOR,
        TEST,
        AND,
        OR,
        NOT,
        OTHER
    }

    PrintedExpression(Shape shape, Runnable writer) {
        this(shape, "", writer);
    }

    void write() {
        writer.run();
    }

    /// Whether the pretty form has no parentheses around it as an operand of this parent.
    boolean standsBareIn(Shape parent, String parentOperator, boolean isFirst) {
        return switch (shape) {
            case COLUMN, CONSTANT, CALL, ENCLOSED -> true;
            case OPERATOR, TEST ->
                    parent == Shape.OPERATOR
                            ? bindsTighter(parentOperator, isFirst)
                            : parent == Shape.AND || parent == Shape.OR || parent == Shape.NOT;
            case AND, NOT -> parent == Shape.AND || parent == Shape.OR;
            case OR -> parent == Shape.OR;
            case OTHER -> false;
        };
    }

    private boolean bindsTighter(String parentOperator, boolean isFirst) {
        int own = arithmeticLevel(operator);
        int parent = arithmeticLevel(parentOperator);
        return own > 0 && parent > 0 && (own > parent || (own == parent && isFirst));
    }

    private static int arithmeticLevel(String operator) {
        return switch (operator) {
            case "+", "-" -> 1;
            case "*", "/", "%" -> 2;
            default -> 0;
        };
    }
}
