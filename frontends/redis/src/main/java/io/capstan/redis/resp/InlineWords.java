package io.capstan.redis.resp;

import io.capstan.core.Bytes;
import java.util.ArrayList;
import java.util.List;

/// Splits a line that a person has typed. Quotes keep blanks, and double quotes know `\n` and
/// `\x0a`.
final class InlineWords {
    private static final String ESCAPES = "nrtba";
    private static final String ESCAPED = "\n\r\t\b\007";

    private final String line;
    private int at;

    private InlineWords(String line) {
        this.line = line;
    }

    static List<Bytes> split(Bytes line) {
        InlineWords reader = new InlineWords(Texts.of(line));
        List<Bytes> words = new ArrayList<>();
        for (; reader.at < reader.line.length(); reader.at++)
            if (!reader.isAtBlank()) words.add(Texts.bytes(reader.word()));
        return words;
    }

    private boolean isAtBlank() {
        return at == line.length() || " \t\r\013\f".indexOf(line.charAt(at)) >= 0;
    }

    private String word() {
        StringBuilder word = new StringBuilder();
        while (!isAtBlank()) {
            char next = line.charAt(at++);
            if (next == '"' || next == '\'') quoted(next, word);
            else word.append(next);
        }
        return word.toString();
    }

    private void quoted(char quote, StringBuilder word) {
        while (at < line.length()) {
            char next = line.charAt(at++);
            if (next == quote && isAtBlank()) return;
            if (next == quote) break;
            boolean escapes =
                    next == '\\'
                            && at < line.length()
                            && (quote == '"' || line.charAt(at) == quote);
            word.append(escapes ? escaped() : next);
        }
        throw RequestReader.malformed("unbalanced quotes in request");
    }

    private char escaped() {
        char next = line.charAt(at++);
        String digits = line.substring(at, Math.min(at + 2, line.length()));
        if (next == 'x' && digits.matches("\\p{XDigit}{2}")) {
            at += 2;
            return (char) Integer.parseInt(digits, 16);
        }
        return ESCAPES.indexOf(next) < 0 ? next : ESCAPED.charAt(ESCAPES.indexOf(next));
    }
}
