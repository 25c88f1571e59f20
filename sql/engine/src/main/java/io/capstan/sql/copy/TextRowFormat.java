package io.capstan.sql.copy;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/// The default format of `COPY`: special bytes are written with a backslash, as in C.
final class TextRowFormat extends LineFormat {
    private static final String CONTROLS = "\b\f\n\r\t\013";
    private static final String CONTROL_LETTERS = "bfnrtv";

    TextRowFormat(CopyOptions options) {
        super(options);
    }

    @Override
    void readField(CopyInput in, WireWriter written) {
        while (!isAtFieldEnd(in)) {
            int next = in.read();
            written.u8(next);
            if (next == '\\' && in.peek() != CopyInput.END) written.u8(in.read());
        }
    }

    @Override
    @Nullable Bytes decode(Bytes written, int column) {
        if (written.equals(nullText)) return null;
        if (!hasEscape(written)) return written;
        ByteBuffer in = written.asBuffer();
        WireWriter value = new WireWriter(written.length());
        while (in.hasRemaining()) {
            byte next = in.get();
            if (next != '\\') value.u8(next);
            else if (in.hasRemaining()) value.u8(readEscape(in));
        }
        return value.view(0);
    }

    private static boolean hasEscape(Bytes written) {
        for (int i = 0; i < written.length(); i++) if (written.at(i) == '\\') return true;
        return false;
    }

    private static int readEscape(ByteBuffer in) {
        if (isAtDigit(in, 8)) return readNumber(in, 8, 3);
        byte letter = in.get();
        if (letter == 'x' && isAtDigit(in, 16)) return readNumber(in, 16, 2);
        if (letter == '.') throw CopyInput.malformed("end-of-copy marker corrupt");
        int control = CONTROL_LETTERS.indexOf(letter);
        return control < 0 ? letter : CONTROLS.charAt(control);
    }

    private static int readNumber(ByteBuffer in, int radix, int maxDigits) {
        int number = 0;
        for (int i = 0; i < maxDigits && isAtDigit(in, radix); i++)
            number = number * radix + Character.digit(in.get(), radix);
        return number;
    }

    private static boolean isAtDigit(ByteBuffer in, int radix) {
        return in.hasRemaining() && Character.digit(in.get(in.position()), radix) >= 0;
    }

    @Override
    void encode(Bytes value, boolean forceQuote, WireWriter out) {
        for (int i = 0; i < value.length(); i++) {
            byte next = value.at(i);
            int control = next < ' ' ? CONTROLS.indexOf(next) : -1;
            if (control >= 0 || next == '\\' || next == options.delimiter()) out.u8('\\');
            out.u8(control < 0 ? next : CONTROL_LETTERS.charAt(control));
        }
    }
}
