package io.capstan.transfer.read;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Splits an input into rows of fields. RFC 4180, and what programs write beyond it.
///
/// What can be meant in two ways is a [MalformedRow] that names the option which settles it.
final class FieldReader {
    /// The most characters of one row, so that a quote that is never closed does not fill the
    /// memory.
    static final int MAX_ROW_CHARS = 8 << 20;

    static final char BYTE_ORDER_MARK = '\ufeff';

    private final DecodedInput in;
    private final FieldSyntax syntax;
    private final StringBuilder field = new StringBuilder();
    private long rowLine;
    private int rowChars;
    private boolean endMark;

    FieldReader(DecodedInput in, FieldSyntax syntax) {
        this.in = in;
        this.syntax = syntax;
    }

    /// The line in which the last row begins, from 1.
    long line() {
        return rowLine;
    }

    /// The next row, which has at least one field; empty at the end of the input. `null` is a field
    /// that says `\N` where escapes are on.
    List<@Nullable String> next() throws IOException {
        rowLine = in.line();
        rowChars = 0;
        List<@Nullable String> fields = new ArrayList<>(2);
        if (endMark || in.peek() == DecodedInput.END) return fields;
        if (rowLine > 1 && in.peek() == BYTE_ORDER_MARK) in.next(); // where files were joined
        do fields.add(field());
        while (!endOfRow());
        if (endMark) fields.clear();
        return fields;
    }

    /// Takes what follows a field: a separator, or the end of the row.
    private boolean endOfRow() throws IOException {
        int c = take();
        return c == '\n' || c == DecodedInput.END;
    }

    private @Nullable String field() throws IOException {
        field.setLength(0);
        boolean blanks = skipBlanks();
        if (!syntax.quotes() || in.peek() != '"') return plain();
        if (blanks && !syntax.trim())
            throw bad(
                    "a blank before a quote; say --trim if the quotes enclose the field, or"
                            + " --quotes off if they belong to it");
        return quoted();
    }

    /// Keeps the blanks unless they are to be trimmed.
    private boolean skipBlanks() throws IOException {
        boolean any = false;
        while (isBlank(in.peek())) {
            int c = take();
            if (!syntax.trim()) field.append((char) c);
            any = true;
        }
        return any;
    }

    private boolean isBlank(int c) {
        return c == ' ' || (c == '\t' && syntax.separator() != '\t');
    }

    private @Nullable String plain() throws IOException {
        boolean escaped = false;
        while (!endsField(in.peek())) {
            int c = take();
            if (c == '\\' && syntax.escapes()) {
                if (in.peek() == 'N' && field.isEmpty()) {
                    take();
                    if (endsField(in.peek())) return null;
                    throw bad("\\N and more; it stands alone where a field has no value");
                }
                if (in.peek() == '.' && field.isEmpty()) {
                    take();
                    endMark = true; // PostgreSQL writes \. after the last row
                    continue;
                }
                field.append(escape());
                escaped = true;
            } else if (c == '\r' && endsLine(in.peek())) {
                break;
            } else {
                field.append((char) c);
            }
        }
        if (syntax.trim() && !escaped) stripTrailing();
        return field.toString();
    }

    private void stripTrailing() {
        int length = field.length();
        while (length > 0 && isBlank(field.charAt(length - 1))) length--;
        field.setLength(length);
    }

    private boolean endsField(int c) {
        return c == syntax.separator() || endsLine(c);
    }

    private static boolean endsLine(int c) {
        return c == '\n' || c == DecodedInput.END;
    }

    private String quoted() throws IOException {
        long opened = in.line();
        take();
        while (true) {
            int c = take();
            if (c == DecodedInput.END)
                throw new MalformedRow(
                        opened, "a quote opens a field here and is never closed" + QUOTES);
            if (c == '\\' && syntax.escapes()) {
                field.append(escape());
            } else if (c != '"') {
                field.append((char) c);
            } else if (in.peek() == '"') {
                take();
                field.append('"');
            } else {
                endQuoted(opened);
                return field.toString();
            }
        }
    }

    private static final String QUOTES =
            "; a quote within quotes is written twice, and --quotes off takes quotes as text";

    private void endQuoted(long opened) throws IOException {
        if (syntax.trim()) while (isBlank(in.peek())) take();
        boolean carriage = in.peek() == '\r';
        if (carriage) take();
        if (carriage ? endsLine(in.peek()) : endsField(in.peek())) return;
        if (carriage)
            throw bad(
                    "a carriage return alone after a quote; if all lines end so, say --line-ends"
                            + " cr");
        throw bad(
                "text after the quote that ends a field"
                        + (opened == in.line() ? "" : ", which begins in line " + opened)
                        + QUOTES);
    }

    /// What follows a backslash: the escapes of MySQL's and PostgreSQL's exports.
    private char escape() throws IOException {
        int c = take();
        return switch (c) {
            case 'b' -> '\b';
            case 'f' -> '\f';
            case 'n' -> '\n';
            case 'r' -> '\r';
            case 't' -> '\t';
            case 'v' -> 0x0b;
            case 'Z' -> 0x1a;
            case '0' -> 0;
            case '\\', '"', '\'', '\n', '\r', '\t' -> (char) c;
            default -> {
                if (c == syntax.separator()) yield (char) c;
                throw bad(
                        c == DecodedInput.END
                                ? "a backslash at the end of the input"
                                : "an unknown escape \\"
                                        + (char) c
                                        + "; without --backslash-escapes a backslash is text");
            }
        };
    }

    private int take() throws IOException {
        if (++rowChars > MAX_ROW_CHARS)
            throw new MalformedRow(
                    rowLine,
                    "a row of more than "
                            + MAX_ROW_CHARS
                            + " characters; look for a quote that is not closed, or for lines that"
                            + " end with a carriage return alone (--line-ends cr)");
        return in.next();
    }

    private MalformedRow bad(String what) {
        return new MalformedRow(in.line(), what);
    }
}
