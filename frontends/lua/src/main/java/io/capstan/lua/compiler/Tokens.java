package io.capstan.lua.compiler;

import io.capstan.lua.value.LuaError;
import org.jspecify.annotations.Nullable;

/// The parser's position among the tokens, and how deeply it has recursed.
final class Tokens {
    private final Lexer lexer;
    private Token current;
    private @Nullable Token following;
    private int lastLine = 1;
    private int nesting;

    Tokens(Lexer lexer) {
        this.lexer = lexer;
        this.current = lexer.next();
    }

    Token current() {
        return current;
    }

    Token following() {
        if (following == null) following = lexer.next();
        return following;
    }

    /// The line of the token that was consumed last.
    int lastLine() {
        return lastLine;
    }

    Token advance() {
        Token consumed = current;
        lastLine = consumed.line();
        current = following();
        following = null;
        return consumed;
    }

    boolean at(String symbol) {
        return current.is(symbol);
    }

    boolean accept(String symbol) {
        if (!at(symbol)) return false;
        advance();
        return true;
    }

    void expect(String symbol) {
        if (!accept(symbol)) throw unexpected("'" + symbol + "' expected");
    }

    void expectClosing(String symbol, String opening, int openingLine) {
        if (accept(symbol)) return;
        String hint = " (to close '" + opening + "' at line " + openingLine + ")";
        throw unexpected("'" + symbol + "' expected" + (openingLine == current.line() ? "" : hint));
    }

    String name() {
        if (current.kind() != Token.Kind.NAME) throw unexpected("'<name>' expected");
        return advance().text();
    }

    /// Every cycle of the parser's recursion passes through here.
    void enter() {
        if (++nesting > ChunkCompiler.MAX_NESTING) throw error("chunk has too many syntax levels");
    }

    void leave() {
        nesting--;
    }

    LuaError unexpected(String message) {
        return error(message + " near '" + current.text() + "'");
    }

    LuaError error(String message) {
        return lexer.error(message, current.line());
    }
}
