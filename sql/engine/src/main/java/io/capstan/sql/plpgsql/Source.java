package io.capstan.sql.plpgsql;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Lexeme;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// The tokens of a body that remain to be compiled. SQL in it is cut out as text, up to a token
/// that ends it.
final class Source {
    private static final List<String> RESERVED =
            List.of(
                    "all", "begin", "by", "case", "declare", "else", "end", "execute", "for",
                    "foreach", "from", "if", "in", "into", "loop", "not", "null", "or", "strict",
                    "then", "to", "using", "when", "while");

    private final String text;
    private final List<Lexeme> tokens;
    private int index;
    private int line = 1;
    private int countedUntil;

    Source(String text) {
        this.text = text;
        this.tokens = Lexeme.of(text);
    }

    Lexeme current() {
        return tokens.get(index);
    }

    Lexeme peek(int distance) {
        return tokens.get(Math.clamp((long) index + distance, 0, tokens.size() - 1));
    }

    String syntax() {
        return current().syntax();
    }

    Lexeme next() {
        Lexeme consumed = current();
        if (!atEnd()) index++;
        return consumed;
    }

    int mark() {
        return index;
    }

    void rewind(int mark) {
        index = mark;
    }

    /// The line of the current token.
    int line() {
        for (; countedUntil < current().start(); countedUntil++)
            if (text.charAt(countedUntil) == '\n') line++;
        return line;
    }

    boolean atEnd() {
        return current().kind() == Lexeme.Kind.END;
    }

    boolean at(String... choices) {
        return Arrays.asList(choices).contains(syntax());
    }

    boolean atName() {
        return (current().isName() && !RESERVED.contains(syntax()))
                || current().kind() == Lexeme.Kind.PARAMETER;
    }

    boolean accept(String... choices) {
        boolean found = at(choices);
        if (found) index++;
        return found;
    }

    void expect(String... sequence) {
        for (String syntax : sequence) if (!accept(syntax)) throw syntaxError();
    }

    /// A parameter's name is its number after a dollar sign.
    String name() {
        if (!atName()) throw syntaxError();
        Lexeme token = next();
        return token.kind() == Lexeme.Kind.PARAMETER ? "$" + token.value() : token.value();
    }

    List<String> dottedName() {
        List<String> parts = new ArrayList<>(List.of(name()));
        while (at(".") && peek(1).isName()) {
            next();
            parts.add(next().value());
        }
        return parts;
    }

    /// Consumes the tokens up to one of the `terminators` outside parentheses, and returns their
    /// text.
    String until(String expected, String... terminators) {
        int start = current().start();
        int depth = 0;
        while (depth > 0 || !at(terminators)) {
            if (at("(", "[")) depth++;
            if (at(")", "]") && --depth < 0) throw errorHere("mismatched parentheses");
            if (atEnd() || at(";")) {
                if (depth > 0) throw errorHere("mismatched parentheses");
                throw error("missing \"" + expected + "\" at end of SQL expression", current());
            }
            next();
        }
        return textSince(start);
    }

    /// The text from an index to the last token consumed.
    String textSince(int start) {
        return text.substring(start, Math.max(start, peek(-1).end()));
    }

    SqlException syntaxError() {
        return errorHere("syntax error");
    }

    SqlException errorHere(String problem) {
        String place =
                atEnd()
                        ? "end of input"
                        : "or near \"" + text.substring(current().start(), current().end()) + '"';
        return error(problem + " at " + place, current());
    }

    static SqlException error(String message, Lexeme place) {
        return new SqlException(SqlState.SYNTAX_ERROR, message).at(place.position());
    }
}
