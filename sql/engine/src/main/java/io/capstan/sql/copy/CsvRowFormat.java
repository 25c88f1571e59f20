package io.capstan.sql.copy;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import org.jspecify.annotations.Nullable;

/// Comma-separated values. Quotes may open and close anywhere in a field, and they tell an empty
/// string from NULL.
final class CsvRowFormat extends LineFormat {
    CsvRowFormat(CopyOptions options) {
        super(options);
    }

    @Override
    void readField(CopyInput in, WireWriter written) {
        boolean quoted = false;
        while (quoted || !isAtFieldEnd(in)) {
            int next = in.read();
            if (next == CopyInput.END) throw CopyInput.malformed("unterminated CSV quoted field");
            written.u8(next);
            if (quoted && next == options.escape() && needsEscape(in.peek())) written.u8(in.read());
            else if (next == options.quote()) quoted = !quoted;
        }
    }

    @Override
    @Nullable Bytes decode(Bytes written, int column) {
        if (written.equals(nullText))
            return options.forceNotNull().contains(column) ? written : null;
        Bytes value = unquote(written.toArray());
        return value.equals(nullText) && options.forceNull().contains(column) ? null : value;
    }

    private Bytes unquote(byte[] written) {
        WireWriter value = new WireWriter(written.length);
        boolean quoted = false;
        for (int i = 0; i < written.length; ) {
            byte next = written[i++];
            if (quoted && next == options.escape() && i < written.length && needsEscape(written[i]))
                value.u8(written[i++]);
            else if (next == options.quote()) quoted = !quoted;
            else value.u8(next);
        }
        return value.view(0);
    }

    @Override
    void encode(Bytes value, boolean forceQuote, WireWriter out) {
        if (!forceQuote && !needsQuotes(value)) {
            out.raw(value);
            return;
        }
        out.u8(options.quote());
        for (byte next : value.toArray()) {
            if (needsEscape(next)) out.u8(options.escape());
            out.u8(next);
        }
        out.u8(options.quote());
    }

    private boolean needsQuotes(Bytes value) {
        for (byte next : value.toArray())
            if (next == options.delimiter()
                    || next == options.quote()
                    || next == '\n'
                    || next == '\r') return true;
        return value.equals(nullText) || value.equals(END_MARKER);
    }

    private boolean needsEscape(int character) {
        return character == options.quote() || character == options.escape();
    }
}
