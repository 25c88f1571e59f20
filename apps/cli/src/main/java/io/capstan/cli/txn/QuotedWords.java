package io.capstan.cli.txn;

import io.capstan.core.Bytes;
import io.capstan.transfer.read.TextLines;
import io.capstan.transfer.row.RowJson;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/// Splits a line into words, and quotes words so that they read back the same.
///
/// Quotes count only at the start of a word, and `#` only at the start of the line or as a word of
/// its own. So `{"a":1}`, `O'Neil`, `C:\temp` and `#fff` need no quotes.
final class QuotedWords {
    /// A quoted word is never a keyword.
    record Word(Bytes bytes, boolean isQuoted) {
        String keyword() {
            return isQuoted ? "" : bytes.utf8().toLowerCase(Locale.ROOT);
        }
    }

    private static final Pattern NEEDS_QUOTES = Pattern.compile("^$|^[\"'#]|[\\p{Z}\\p{Cc}]");
    private static final String ESCAPED = "\n\r\t\\\"";
    private static final String ESCAPE_LETTERS = "nrt\\\"";

    private final String line;
    private final TextLines source;
    private int at;

    private QuotedWords(String line, TextLines source) {
        this.line = line;
        this.source = source;
    }

    static List<Word> split(String line, TextLines source) {
        return new QuotedWords(line, source).readAll();
    }

    private List<Word> readAll() {
        List<Word> words = new ArrayList<>();
        while (at < line.length()) {
            char c = line.charAt(at);
            if (c == '#' && (words.isEmpty() || endsWord(at + 1))) break;
            if (endsWord(at)) at++;
            else words.add(c == '"' || c == '\'' ? readQuoted(c) : readBare());
        }
        return words;
    }

    private boolean endsWord(int index) {
        return index == line.length() || Character.isWhitespace(line.charAt(index));
    }

    private Word readBare() {
        int from = at;
        while (!endsWord(at)) at++;
        return new Word(Bytes.wrap(source.stored(line.substring(from, at))), false);
    }

    private Word readQuoted(char quote) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        int from = ++at;
        while (true) {
            char c = nextInQuotes();
            boolean escapes = c == '\\' && quote == '"';
            if (c != quote && !escapes) continue;
            bytes.writeBytes(source.stored(line.substring(from, at - 1)));
            if (c == quote) break;
            bytes.write(readEscape());
            from = at;
        }
        if (!endsWord(at))
            throw source.malformed(
                    "text follows a closing quote; add a blank, or write \\\" inside double"
                            + " quotes");
        return new Word(Bytes.wrap(bytes.toByteArray()), true);
    }

    private char nextInQuotes() {
        if (at == line.length())
            throw source.malformed(
                    "a quote is not closed; close it in this line, and write a line break as \\n");
        return line.charAt(at++);
    }

    private int readEscape() {
        char letter = nextInQuotes();
        int index = ESCAPE_LETTERS.indexOf(letter);
        if (index >= 0) return ESCAPED.charAt(index);
        if (letter == 'x'
                && HexFormat.isHexDigit(nextInQuotes())
                && HexFormat.isHexDigit(nextInQuotes()))
            return HexFormat.fromHexDigits(line, at - 2, at);
        throw source.malformed(
                "invalid escape \\"
                        + letter
                        + "; use \\n, \\r, \\t, \\\\, \\\" or \\x with two hex digits, or single"
                        + " quotes");
    }

    /// The bytes as one word, in quotes only if it needs them.
    static String format(Bytes bytes) {
        boolean isText = RowJson.isText(bytes);
        String text =
                isText ? bytes.utf8() : new String(bytes.toArray(), StandardCharsets.ISO_8859_1);
        if (isText && !NEEDS_QUOTES.matcher(text).find()) return text;
        StringBuilder word = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            int index = ESCAPED.indexOf(c);
            if (index >= 0) word.append('\\').append(ESCAPE_LETTERS.charAt(index));
            else if (c < ' ' || (!isText && c > '~'))
                word.append("\\x").append(HexFormat.of().toHexDigits((byte) c));
            else word.append(c);
        }
        return word.append('"').toString();
    }

    /// Like [#format], but short enough for a message.
    static String excerpt(Bytes bytes) {
        return format(bytes).replaceFirst("(?s)^(.{60}).+", "$1…");
    }
}
