package io.capstan.lua.compiler;

/// A word of the source.
///
/// @param text as it is written there
/// @param value of a number or a string
/// @param line where it ends
record Token(Kind kind, String text, Object value, int line) {
    /// Keywords and the end of the source count as symbols.
    enum Kind {
        SYMBOL,
        NAME,
        NUMBER,
        STRING
    }

    static final String END = "<eof>";

    /// The text of a symbol; empty for other tokens.
    String symbol() {
        return kind == Kind.SYMBOL ? text : "";
    }

    boolean is(String symbol) {
        return symbol().equals(symbol);
    }
}
