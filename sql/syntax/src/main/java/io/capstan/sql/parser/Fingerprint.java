package io.capstan.sql.parser;

import io.capstan.sql.parser.Token.Kind;
import org.jspecify.annotations.Nullable;

/// Finds the constants among the tokens of a statement, and hashes all other tokens. So statements
/// that differ only in constants, case, blanks and comments have the same hash.
final class Fingerprint {
    private static final long CONSTANT = 0x51;
    private static final long MULTIPLIER = 0x9E37_79B9_7F4A_7C15L;

    private long hash;
    private @Nullable Token previous;
    private @Nullable Token sign;

    /// In ORDER BY and GROUP BY, a number names a column.
    private boolean inSortKeys;

    /// Returns where the constant begins that ends with this token, or -1.
    int add(Token token) {
        Token minus = sign;
        sign = null;
        int start = isConstant(token) ? token.start() : -1;
        if (minus != null && token.isNumber()) start = minus.start();
        else if (minus != null) mix('-');
        if (start >= 0) mix(CONSTANT);
        else if (token.syntax().equals("-") && !followsOperand()) sign = token;
        else mix(token.value().hashCode());
        if (token.kind() == Kind.SYMBOL || token.keyword() != null) noteClause(token.value());
        previous = token;
        return start;
    }

    private void noteClause(String syntax) {
        switch (syntax) {
            case "by" -> inSortKeys = true;
            case "(", ")", "[", "limit", "offset", "having", "select" -> inSortKeys = false;
            default -> {}
        }
    }

    private boolean isConstant(Token token) {
        return switch (token.kind()) {
            case STRING, BIT_STRING, DECIMAL -> true;
            case INTEGER -> !inSortKeys || !(follows("by") || follows(","));
            case WORD ->
                    token.keyword() != null
                            && (token.value().equals("null")
                                    || token.value().equals("true")
                                    || token.value().equals("false"))
                            && !follows("is")
                            && !follows("not");
            case QUOTED_NAME, PARAMETER, SYMBOL, OPERATOR, INVALID, END -> false;
        };
    }

    private boolean follows(String syntax) {
        return previous != null && previous.syntax().equals(syntax);
    }

    private boolean followsOperand() {
        if (previous == null || previous.kind() == Kind.OPERATOR) return false;
        if (previous.kind() == Kind.SYMBOL) return follows(")") || follows("]");
        return previous.kind() != Kind.WORD || previous.isName() || follows("end");
    }

    private void mix(long value) {
        hash = Long.rotateLeft((hash + value) * MULTIPLIER, 29);
    }

    /// Returns the hash, and begins the next statement.
    long take() {
        long taken = hash;
        hash = 0;
        previous = null;
        sign = null;
        inSortKeys = false;
        return taken;
    }
}
