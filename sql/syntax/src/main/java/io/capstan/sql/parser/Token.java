package io.capstan.sql.parser;

import org.jspecify.annotations.Nullable;

/// One word, literal or symbol.
///
/// @param value a word in lower case; a string or quoted name without quotes and escapes
/// @param start the index of its first `char` in the text
/// @param position where errors point: counted in code points, from 1
record Token(Kind kind, String value, @Nullable Keyword keyword, int start, int end, int position) {
    /// The classes of tokens. A SYMBOL has its own place in the grammar; all OPERATORs share one.
    enum Kind {
        WORD,
        QUOTED_NAME,
        STRING,
        BIT_STRING,
        INTEGER,
        DECIMAL,
        PARAMETER,
        SYMBOL,
        OPERATOR,
        INVALID,
        END
    }

    /// The word or symbol for the grammar to match; empty for every other token.
    String syntax() {
        return kind == Kind.WORD || kind == Kind.SYMBOL ? value : "";
    }

    /// Whether it can be a name after AS or a dot, where no word is reserved.
    boolean isLabel() {
        return kind == Kind.WORD || kind == Kind.QUOTED_NAME;
    }

    boolean isBareLabel() {
        return isLabel() && (keyword == null || keyword.bareLabel());
    }

    boolean isNonReserved() {
        return isLabel() && !isIn(Keyword.Category.RESERVED);
    }

    /// Whether it can name a column, a table and most other objects.
    boolean isName() {
        return isNonReserved() && !isIn(Keyword.Category.TYPE_OR_FUNCTION_NAME);
    }

    boolean isTypeOrFunctionName() {
        return isNonReserved() && !isIn(Keyword.Category.COLUMN_NAME);
    }

    boolean isNumber() {
        return kind == Kind.INTEGER || kind == Kind.DECIMAL;
    }

    private boolean isIn(Keyword.Category category) {
        return keyword != null && keyword.category() == category;
    }
}
