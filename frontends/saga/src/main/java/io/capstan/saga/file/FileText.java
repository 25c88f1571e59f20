package io.capstan.saga.file;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32BE;
import static java.nio.charset.StandardCharsets.UTF_32LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.util.Arrays;
import java.util.List;

/// Decodes a file as YAML 1.2, section 5.2 says: it is UTF-8, unless it begins with a byte order
/// mark or an ASCII character of UTF-16 or UTF-32.
final class FileText {
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    /// A file in UTF-32LE begins like one in UTF-16LE, so the order matters.
    private static final List<Charset> WIDE = List.of(UTF_32BE, UTF_32LE, UTF_16BE, UTF_16LE);

    private FileText() {}

    static String decode(byte[] file) {
        Charset charset =
                WIDE.stream().filter(wide -> begins(file, wide)).findFirst().orElse(UTF_8);
        CharBuffer decoded = CharBuffer.allocate(file.length);
        boolean failed =
                charset.newDecoder().decode(ByteBuffer.wrap(file), decoded, true).isError();
        String text = decoded.flip().toString();
        if (failed)
            throw new MalformedFileException(
                    lineAt(text, text.length()),
                    "this line is not " + charset + " text; save the file as UTF-8");
        return text.startsWith(BYTE_ORDER_MARK) ? text.substring(1) : text;
    }

    private static boolean begins(byte[] file, Charset charset) {
        int width = " ".getBytes(charset).length;
        if (file.length < width) return false;
        byte[] first = Arrays.copyOf(file, width);
        return Arrays.equals(first, BYTE_ORDER_MARK.getBytes(charset))
                || new String(first, charset).matches("[\\p{Print}\\s]");
    }

    /// The line of the character at `index`.
    static int lineAt(String text, int index) {
        return (int) (text.substring(0, index) + ".").lines().count();
    }
}
