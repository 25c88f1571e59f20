package io.capstan.sql.parser;

import io.capstan.sql.syntax.Expr;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The text of one query, INSERT, UPDATE or DELETE, divided by the lexer alone into its numbers and
/// strings, and all the rest.
///
/// @param key the rest, with the hints. It is equal for `id = 7` and `id = -12`, but not for `id =
///   '7'` or a number of another type.
/// @param lastParameter the highest number of a parameter in the text, or 0
public record StatementShape(
        StatementText text, String key, List<Constant> constants, int lastParameter) {
    /// A number with its sign, or a string, and its place in the whole text.
    public record Constant(Type type, String value, int start, int end, int position) {}

    /// The type of a constant as far as its text decides it.
    public enum Type {
        INT4,
        INT8,
        NUMERIC,
        STRING
    }

    private static final List<String> FIRST_WORDS = List.of("select", "insert", "update", "delete");

    /// No statement can contain it.
    private static final char GAP = '\0';

    private static final int MAX_PARAMETER_DIGITS = 5;

    /// Null for any other text, and for one that gives a notice. Fails where the lexer does.
    public static @Nullable StatementShape of(String text) {
        List<Object> notices = new ArrayList<>();
        var lexer = new Lexer(text, notices::add);
        Token first = lexer.next();
        if (!FIRST_WORDS.contains(first.syntax()) || text.indexOf(GAP) >= 0) return null;
        var fingerprint = new Fingerprint();
        List<Constant> constants = new ArrayList<>();
        int lastParameter = 0;
        int end = 0;
        Token token = first;
        for (;
                token.kind() != Token.Kind.END && !token.syntax().equals(";");
                token = lexer.next()) {
            int start = fingerprint.add(token);
            if (start >= 0 && (token.isNumber() || token.kind() == Token.Kind.STRING))
                constants.add(constant(text, start, token));
            if (token.kind() == Token.Kind.PARAMETER) {
                if (token.value().length() > MAX_PARAMETER_DIGITS) return null;
                lastParameter = Math.max(lastParameter, Integer.parseInt(token.value()));
            }
            end = token.end();
        }
        var statement =
                new StatementText(
                        text,
                        first.start(),
                        end,
                        fingerprint.take(),
                        lexer.takeHints(token.start()));
        return lexer.next().kind() == Token.Kind.END && notices.isEmpty()
                ? new StatementShape(statement, key(statement, constants), constants, lastParameter)
                : null;
    }

    private static Constant constant(String text, int start, Token last) {
        int position = last.position() - text.codePointCount(start, last.start());
        String value = start < last.start() ? "-" + last.value() : last.value();
        Type type = last.isNumber() ? typeOfNumber(value) : Type.STRING;
        return new Constant(type, value, start, last.end(), position);
    }

    private static Type typeOfNumber(String number) {
        if (!(LiteralGrammar.number(number, 0) instanceof Expr.IntegerLiteral(long value, _)))
            return Type.NUMERIC;
        return value == (int) value ? Type.INT4 : Type.INT8;
    }

    private static String key(StatementText text, List<Constant> constants) {
        var key =
                new StringBuilder(text.end() - text.start() + 16).append(text.hints()).append(GAP);
        int copied = text.start();
        for (Constant constant : constants) {
            key.append(text.whole(), copied, constant.start()).append(GAP).append(constant.type());
            copied = constant.end();
        }
        return key.append(text.whole(), copied, text.end()).toString();
    }

    /// The text in which the chosen constants are parameters, numbered from `firstNumber`.
    public String withParameters(BitSet chosen, int firstNumber) {
        var result = new StringBuilder();
        int copied = text.start();
        int number = firstNumber;
        for (int i = chosen.nextSetBit(0); i >= 0; i = chosen.nextSetBit(i + 1)) {
            result.append(text.whole(), copied, constants.get(i).start());
            result.append(" $").append(number++).append(' ');
            copied = constants.get(i).end();
        }
        return result.append(text.whole(), copied, text.end()).toString();
    }
}
