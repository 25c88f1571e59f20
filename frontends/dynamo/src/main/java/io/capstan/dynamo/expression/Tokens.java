package io.capstan.dynamo.expression;

import io.capstan.dynamo.value.ApiException;
import io.capstan.dynamo.value.Item;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The tokens of one expression, and its first error. A syntax error takes precedence over all
/// others, so those wait until [#finish].
final class Tokens {
    /// The longest expression. A longer one is refused.
    private static final int MAX_BYTES = 4096;

    private static final String END = "<EOF>";

    private record Token(String text, int start, int end) {}

    private final String source;
    private final String context;
    private final List<Token> tokens = new ArrayList<>();
    private int next;
    private @Nullable String firstFault;

    Tokens(String parameter, String source) {
        this.source = source;
        this.context = "Invalid " + parameter + ": ";
        if (source.isEmpty()) throw invalid("The expression can not be empty;");
        int size = Item.utf8Length(source);
        if (size > MAX_BYTES)
            throw invalid(
                    "Expression size has exceeded the maximum allowed size; expression size: "
                            + size);
        for (int at = 0; at < source.length(); ) {
            int end = endOfToken(at);
            if (" \t\r\n".indexOf(source.charAt(at)) < 0)
                tokens.add(new Token(source.substring(at, end), at, end));
            at = end;
        }
        tokens.add(new Token(END, source.length(), source.length()));
    }

    private int endOfToken(int at) {
        char first = source.charAt(at);
        int end = source.offsetByCodePoints(at, 1);
        if (isLetter(first) || first == '#' || first == ':') {
            while (end < source.length() && isWordPart(source.charAt(end))) end++;
        } else if (isDigit(first) && first != '0') {
            while (end < source.length() && isDigit(source.charAt(end))) end++;
        } else if (source.startsWith("<=", at)
                || source.startsWith(">=", at)
                || source.startsWith("<>", at)) {
            end++;
        }
        return end;
    }

    static boolean isLetter(int c) {
        return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    }

    static boolean isDigit(int c) {
        return c >= '0' && c <= '9';
    }

    static boolean isWordPart(int c) {
        return isLetter(c) || isDigit(c) || c == '_';
    }

    String peek() {
        return peek(0);
    }

    String peek(int ahead) {
        return tokens.get(Math.min(next + ahead, tokens.size() - 1)).text();
    }

    String take() {
        return tokens.get(next++).text();
    }

    boolean accept(String text) {
        if (!peek().equalsIgnoreCase(text)) return false;
        next++;
        return true;
    }

    void expect(String text) {
        if (!accept(text)) throw syntaxError();
    }

    boolean isAtEnd() {
        return next == tokens.size() - 1;
    }

    void fault(String message) {
        if (firstFault == null) firstFault = message;
    }

    void finish() {
        if (!isAtEnd()) throw syntaxError();
        if (firstFault != null) throw invalid(firstFault);
    }

    String context() {
        return context;
    }

    ApiException invalid(String message) {
        return ApiException.validation(context + message);
    }

    ApiException syntaxError() {
        String near =
                source.substring(
                        tokens.get(Math.max(0, next - 1)).start(),
                        tokens.get(Math.min(next + 1, tokens.size() - 1)).end());
        return invalid("Syntax error; token: \"" + peek() + "\", near: \"" + near + "\"");
    }
}
