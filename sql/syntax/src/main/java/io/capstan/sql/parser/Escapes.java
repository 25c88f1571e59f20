package io.capstan.sql.parser;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.function.Consumer;

/// Replaces the escapes of `E'...'` and `U&'...'`. It collects bytes, because several octal or
/// hexadecimal escapes can form one character.
final class Escapes {
    private final SourceText source;
    private final int contentPosition;
    private final String mark;
    private final ByteBuffer bytes;
    private int escapeStart;
    private char highSurrogate;

    private Escapes(String content, int contentPosition, String mark) {
        this.mark = mark;
        this.source = new SourceText(content);
        this.contentPosition = contentPosition;
        // No escape is shorter than what it stands for.
        this.bytes = ByteBuffer.allocate(content.getBytes(StandardCharsets.UTF_8).length);
    }

    static String backslash(String content, int contentPosition) {
        return new Escapes(content, contentPosition, "\\").replace(Escapes::backslashEscape);
    }

    /// `mark` is the character that starts an escape.
    static String unicode(String content, int contentPosition, String mark) {
        return new Escapes(content, contentPosition, mark).replace(Escapes::unicodeEscape);
    }

    private String replace(Consumer<Escapes> escape) {
        while (!source.atEnd()) {
            escapeStart = source.index();
            if (source.accept(mark)) {
                escape.accept(this);
            } else {
                addCodePoint(source.next());
            }
        }
        escapeStart = source.index();
        requireCompletePair();
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(bytes.flip()).toString();
        } catch (CharacterCodingException _) {
            throw invalidByte(bytes.get());
        }
    }

    private void backslashEscape() {
        if (atDigit(8)) {
            addByte(digits(8, 3));
            return;
        }
        char letter = source.next();
        switch (letter) {
            case 'b' -> addByte('\b');
            case 'f' -> addByte('\f');
            case 'n' -> addByte('\n');
            case 'r' -> addByte('\r');
            case 't' -> addByte('\t');
            case 'x' -> addByte(atDigit(16) ? digits(16, 2) : 'x');
            case 'u' -> addCodePoint(codePoint(4, SqlState.INVALID_ESCAPE_SEQUENCE));
            case 'U' -> addCodePoint(codePoint(8, SqlState.INVALID_ESCAPE_SEQUENCE));
            default -> addCodePoint(letter);
        }
    }

    private void unicodeEscape() {
        if (source.accept(mark)) {
            addByte(mark.charAt(0));
        } else {
            addCodePoint(codePoint(source.accept("+") ? 6 : 4, SqlState.SYNTAX_ERROR));
        }
    }

    private int codePoint(int length, SqlState ifTooShort) {
        int first = source.index();
        int value = digits(16, length);
        if (source.index() - first < length) {
            throw error(ifTooShort, "invalid Unicode escape");
        }
        if (value == 0 || !Character.isValidCodePoint(value)) {
            throw error(SqlState.SYNTAX_ERROR, "invalid Unicode escape value");
        }
        return value;
    }

    private int digits(int radix, int maxCount) {
        int value = 0;
        for (int count = 0; count < maxCount && atDigit(radix); count++) {
            value = value * radix + Character.digit(source.next(), radix);
        }
        return value;
    }

    private boolean atDigit(int radix) {
        return source.peek(0) < 0x80 && Character.digit(source.peek(0), radix) >= 0;
    }

    private void addCodePoint(int value) {
        boolean surrogate = Character.getType(value) == Character.SURROGATE;
        boolean low = surrogate && Character.isLowSurrogate((char) value);
        if (low != (highSurrogate != 0)) {
            throw brokenPair();
        }
        if (surrogate && !low) {
            highSurrogate = (char) value;
            return;
        }
        int complete = low ? Character.toCodePoint(highSurrogate, (char) value) : value;
        highSurrogate = 0;
        bytes.put(Character.toString(complete).getBytes(StandardCharsets.UTF_8));
    }

    private void addByte(int value) {
        requireCompletePair();
        if ((byte) value == 0) {
            throw invalidByte((byte) 0);
        }
        bytes.put((byte) value);
    }

    private void requireCompletePair() {
        if (highSurrogate != 0) {
            throw brokenPair();
        }
    }

    private SqlException brokenPair() {
        return error(SqlState.SYNTAX_ERROR, "invalid Unicode surrogate pair");
    }

    private SqlException error(SqlState state, String message) {
        return new SqlException(state, message)
                .at(contentPosition + source.position(escapeStart) - 1);
    }

    private static SqlException invalidByte(byte value) {
        return new SqlException(
                SqlState.CHARACTER_NOT_IN_REPERTOIRE,
                "invalid byte sequence for encoding \"UTF8\": 0x"
                        + HexFormat.of().toHexDigits(value));
    }
}
