package io.capstan.lua.compiler;

import org.jspecify.annotations.Nullable;

/// A binary operator. It takes the operators whose precedence exceeds `rightPrecedence` into its
/// right operand. Lua 5.1 reference manual 2.5.6.
record Operator(Op op, int precedence, int rightPrecedence) {
    static final int UNARY_PRECEDENCE = 7;

    static @Nullable Operator of(Token token) {
        return switch (token.symbol()) {
            case "or" -> left(Op.OR, 1);
            case "and" -> left(Op.AND, 2);
            case "==" -> left(Op.EQUAL, 3);
            case "~=" -> left(Op.NOT_EQUAL, 3);
            case "<" -> left(Op.LESS, 3);
            case "<=" -> left(Op.LESS_EQUAL, 3);
            case ">" -> left(Op.GREATER, 3);
            case ">=" -> left(Op.GREATER_EQUAL, 3);
            // One instruction takes the whole chain, and joins it from the right.
            case ".." -> left(Op.CONCAT, 4);
            case "+" -> left(Op.ADD, 5);
            case "-" -> left(Op.SUBTRACT, 5);
            case "*" -> left(Op.MULTIPLY, 6);
            case "/" -> left(Op.DIVIDE, 6);
            case "%" -> left(Op.MODULO, 6);
            case "^" -> new Operator(Op.POWER, 8, UNARY_PRECEDENCE);
            default -> null;
        };
    }

    static @Nullable Op unary(Token token) {
        return switch (token.symbol()) {
            case "not" -> Op.NOT;
            case "-" -> Op.NEGATE;
            case "#" -> Op.LENGTH;
            default -> null;
        };
    }

    private static Operator left(Op op, int precedence) {
        return new Operator(op, precedence, precedence);
    }
}
