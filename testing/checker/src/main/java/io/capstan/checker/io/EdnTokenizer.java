package io.capstan.checker.io;

import io.capstan.checker.history.MalformedHistoryException;
import io.capstan.checker.history.Value;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Reads the EDN tokens without brackets: numbers, keywords, symbols, strings, characters.
final class EdnTokenizer {
    /// Maximum length of a string, name or number; a longer one is rejected.
    static final int MAX_LENGTH = 1 << 20;

    private static final int RECENT = 1 << 8;
    private static final int LONG_DIGITS = 18;
    private static final Pattern WHOLE = Pattern.compile("[+-]?(0|[1-9][0-9]*)N?");
    private static final Pattern DECIMAL =
            Pattern.compile("[+-]?(0|[1-9][0-9]*)(\\.[0-9]*)?([eE][+-]?[0-9]+)?M?");
    private static final Pattern RATIO = Pattern.compile("[+-]?[0-9]+/[0-9]+");

    private final CharacterCursor in;

    /// Recently read names, by hash: a history repeats a dozen keywords millions of times.
    private final @Nullable String[] recent = new @Nullable String[RECENT];

    private char[] text = new char[64];
    private int length;

    EdnTokenizer(CharacterCursor in) {
        this.in = in;
    }

    static boolean isBlank(int c) {
        return c == ',' || c == 0xfeff || (c >= 0 && Character.isWhitespace(c));
    }

    private static boolean endsToken(int c) {
        return switch (c) {
            case CharacterCursor.END, '(', ')', '[', ']', '{', '}', '"', ';' -> true;
            default -> isBlank(c);
        };
    }

    /// The characters up to the next blank, bracket or quote; may be empty.
    String token() throws IOException, MalformedHistoryException {
        readToken();
        int slot = hash() & (RECENT - 1);
        String known = recent[slot];
        if (known != null && same(known)) {
            return known;
        }
        String fresh = new String(text, 0, length);
        recent[slot] = fresh;
        return fresh;
    }

    private void readToken() throws IOException, MalformedHistoryException {
        length = 0;
        while (!endsToken(in.peek())) {
            append(in.take());
        }
    }

    private void append(int c) throws MalformedHistoryException {
        if (length == MAX_LENGTH) {
            throw fault("a token or string of more than " + MAX_LENGTH + " characters");
        }
        if (length == text.length) {
            text = Arrays.copyOf(text, 2 * length);
        }
        text[length++] = (char) c;
    }

    private int hash() {
        int hash = 0;
        for (int i = 0; i < length; i++) {
            hash = 31 * hash + text[i];
        }
        return hash ^ (hash >>> 8);
    }

    private boolean same(String known) {
        if (known.length() != length) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            if (known.charAt(i) != text[i]) {
                return false;
            }
        }
        return true;
    }

    /// Reads a keyword; the colon is next.
    Value keyword() throws IOException, MalformedHistoryException {
        return new Value.Keyword(keywordName());
    }

    /// Reads the name of a keyword; the colon is next.
    String keywordName() throws IOException, MalformedHistoryException {
        in.take();
        String name = token();
        if (name.isEmpty()) {
            throw fault("a colon without a name");
        }
        return name;
    }

    /// Reads a number or a symbol; its first character is next.
    Value word() throws IOException, MalformedHistoryException {
        readToken();
        if (!startsNumber()) {
            return symbol(new String(text, 0, length));
        }
        return plainLong() ? Value.of(smallNumber()) : number(new String(text, 0, length));
    }

    private boolean startsNumber() {
        int at = length > 1 && (text[0] == '-' || text[0] == '+') ? 1 : 0;
        return length > 0 && text[at] >= '0' && text[at] <= '9';
    }

    private boolean plainLong() {
        int from = text[0] == '-' || text[0] == '+' ? 1 : 0;
        boolean leadingZero = text[from] == '0' && length > from + 1;
        if (leadingZero || length - from > LONG_DIGITS) {
            return false;
        }
        for (int i = from; i < length; i++) {
            if (text[i] < '0' || text[i] > '9') {
                return false;
            }
        }
        return true;
    }

    private long smallNumber() {
        int from = text[0] == '-' || text[0] == '+' ? 1 : 0;
        long number = 0;
        for (int i = from; i < length; i++) {
            number = 10 * number + (text[i] - '0');
        }
        return text[0] == '-' ? -number : number;
    }

    private Value number(String word) throws MalformedHistoryException {
        if (WHOLE.matcher(word).matches()) {
            return Value.of(new BigInteger(withoutSuffix(word, 'N')));
        }
        if (DECIMAL.matcher(word).matches()) {
            return new Value.DecimalValue(decimal(withoutSuffix(word, 'M')));
        }
        if (RATIO.matcher(word).matches()) {
            return new Value.Symbol(word);
        }
        throw fault("'" + word + "' is neither a number nor a name");
    }

    private BigDecimal decimal(String word) throws MalformedHistoryException {
        try {
            return new BigDecimal(word);
        } catch (NumberFormatException e) {
            throw fault("'" + word + "' has an exponent out of range");
        }
    }

    private static String withoutSuffix(String word, char suffix) {
        int last = word.length() - 1;
        return word.charAt(last) == suffix ? word.substring(0, last) : word;
    }

    private Value symbol(String word) throws IOException, MalformedHistoryException {
        return switch (word) {
            case "nil" -> Value.nil();
            case "true" -> new Value.BooleanValue(true);
            case "false" -> new Value.BooleanValue(false);
            case "" -> throw fault("unexpected character '" + (char) in.take() + "'");
            default -> new Value.Symbol(word);
        };
    }

    /// Reads a character such as `\a` or `\newline`; the backslash is next.
    Value character() throws IOException, MalformedHistoryException {
        in.take();
        int first = in.take();
        if (first == CharacterCursor.END) {
            throw fault("the input ends after a backslash");
        }
        return new Value.Symbol("\\" + (char) first + token());
    }

    /// Reads a string; the opening quote is next.
    Value string() throws IOException, MalformedHistoryException {
        return Value.of(quoted(true));
    }

    /// Reads the pattern of a regular expression, in which a backslash is an ordinary character.
    Value pattern() throws IOException, MalformedHistoryException {
        return Value.of(quoted(false));
    }

    private String quoted(boolean escapes) throws IOException, MalformedHistoryException {
        long line = in.line();
        long column = in.column();
        in.take();
        length = 0;
        while (true) {
            int c = in.take();
            switch (c) {
                case '"' -> {
                    return new String(text, 0, length);
                }
                case CharacterCursor.END ->
                        throw new MalformedHistoryException(
                                line, column, "a string that never ends");
                case '\\' -> {
                    if (escapes) {
                        append(escape());
                    } else {
                        append(c);
                        append(in.take());
                    }
                }
                default -> append(c);
            }
        }
    }

    private int escape() throws IOException, MalformedHistoryException {
        int c = in.take();
        return switch (c) {
            case 't' -> '\t';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 'b' -> '\b';
            case 'f' -> '\f';
            case '"', '\\', '/', '\'' -> c;
            case 'u' -> codeUnit();
            default -> throw fault("a string with an unknown escape \\" + (char) c);
        };
    }

    private int codeUnit() throws IOException, MalformedHistoryException {
        int unit = 0;
        for (int i = 0; i < 4; i++) {
            int digit = Character.digit(in.take(), 16);
            if (digit < 0) {
                throw fault("a string with an incomplete \\u escape");
            }
            unit = 16 * unit + digit;
        }
        return unit;
    }

    MalformedHistoryException fault(String problem) {
        return new MalformedHistoryException(in.line(), in.column(), problem);
    }
}
