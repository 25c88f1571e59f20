package io.capstan.transfer.read;

import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// The characters of an input, and the line that they stand in.
///
/// A byte-order mark tells the encoding and is no part of the text. Nothing is replaced: bytes that
/// the encoding does not have are a [MalformedRow] with the line and the likely encoding, once all
/// characters before them are taken.
final class DecodedInput extends Reader {
    static final int END = -1;

    /// Bytes and characters that are held at once.
    private static final int BUFFER = 1 << 16;

    private final InputStream in;
    private final TextEncoding encoding;
    private final CharsetDecoder decoder;
    private final byte[] raw = new byte[BUFFER];
    private final ByteBuffer bytes = ByteBuffer.wrap(raw).limit(0);
    private final char[] chars = new char[BUFFER];
    private int position;
    private int limit;
    private long line = 1;
    private boolean ended;
    private final boolean returnEndsLines;
    private @Nullable String malformed;

    /// `named`: the encoding that a person has named; else the mark tells it, or it is UTF-8.
    /// `returnEndsLines`: a carriage return alone is given out as a line end.
    DecodedInput(InputStream in, Optional<TextEncoding> named, boolean returnEndsLines)
            throws IOException {
        this.in = in;
        this.returnEndsLines = returnEndsLines;
        readBeginning();
        Optional<TextEncoding.Marked> marked =
                named.filter(TextEncoding::binary).isPresent()
                        ? Optional.empty()
                        : TextEncoding.marked(raw, bytes.limit());
        encoding =
                marked.map(TextEncoding.Marked::encoding)
                        .or(() -> named)
                        .orElse(TextEncoding.UTF_8);
        if (named.isPresent() && !named.get().agreesWith(encoding))
            throw new MalformedRow(
                    1,
                    "a byte-order mark says that the text is "
                            + encoding.name()
                            + "; leave out --encoding "
                            + named.get().name());
        marked.ifPresent(mark -> bytes.position(mark.bytes()));
        decoder =
                encoding.charset()
                        .newDecoder()
                        .onMalformedInput(CodingErrorAction.REPORT)
                        .onUnmappableCharacter(CodingErrorAction.REPORT);
        if (named.isEmpty() && marked.isEmpty()) refuseUnmarkedUtf16();
    }

    TextEncoding encoding() {
        return encoding;
    }

    /// The line of the next character, from 1.
    long line() {
        return line;
    }

    /// Takes the next character, or [#END].
    int next() throws IOException {
        if (position == limit && !fill()) return END;
        char c = chars[position++];
        if (c == '\n') line++;
        return c;
    }

    /// The next character without taking it, or [#END].
    int peek() throws IOException {
        return position < limit || fill() ? chars[position] : END;
    }

    @Override
    public int read(char[] into, int offset, int length) throws IOException {
        if (position == limit && !fill()) return END;
        int taken = Math.min(length, limit - position);
        for (int i = 0; i < taken; i++) into[offset + i] = (char) next();
        return taken;
    }

    /// Nothing: the bytes belong to whoever gave them, and may be read again.
    @Override
    public void close() {}

    /// So much that a byte-order mark is seen whole. A pipe may hold its first line for long; it is
    /// waited for only where it can begin with a mark.
    private void readBeginning() throws IOException {
        do readMore();
        while (!ended && bytes.limit() < TextEncoding.MAX_MARK_BYTES && raw[0] < 0);
    }

    private void readMore() throws IOException {
        bytes.compact();
        int read = in.read(raw, bytes.position(), bytes.remaining());
        if (read < 0) ended = true;
        else bytes.position(bytes.position() + read);
        bytes.flip();
    }

    /// Decodes more characters behind those that are left; false where there are none, or no room.
    private boolean fill() throws IOException {
        if (position == limit) position = limit = 0;
        while (true) {
            if (malformed != null && position == limit) throw new MalformedRow(line, malformed);
            if (malformed != null || limit == chars.length) return false;
            CharBuffer out = CharBuffer.wrap(chars, limit, chars.length - limit);
            CoderResult result = decoder.decode(bytes, out, ended);
            if (result.isError())
                malformed = EncodingGuess.describe(encoding, raw, bytes.position(), bytes.limit());
            int from = limit;
            limit = out.position();
            if (returnEndsLines) endLinesAtReturns(from);
            if (limit > from) return true;
            if (malformed == null && ended) return false;
            if (malformed == null) readMore();
        }
    }

    /// The text that comes next, without taking it: as much as is at hand, and at least the first
    /// line that is not empty, if it fits the buffer.
    String beginning() throws IOException {
        while (firstLine().isEmpty() && fill()) {}
        return new String(chars, position, limit - position);
    }

    /// The first line of [#beginning] that is not blank, if it is at hand as a whole.
    private String firstLine() {
        String text = new String(chars, position, limit - position);
        int start = text.length() - text.stripLeading().length();
        int end = text.indexOf('\n', start);
        return end < 0 ? "" : text.substring(start, end);
    }

    private void endLinesAtReturns(int from) {
        for (int i = from; i < limit; i++) if (chars[i] == '\r') chars[i] = '\n';
    }

    /// Text in UTF-16 has a zero byte beside each letter of ours. As UTF-8 it would be rows with
    /// zeros in them.
    private void refuseUnmarkedUtf16() {
        int[] zeros = new int[2];
        int looked = Math.min(bytes.limit(), EncodingGuess.MAX_BYTES) & ~1;
        for (int i = 0; i < looked; i++) if (raw[i] == 0) zeros[i % 2]++;
        int many = looked / 3;
        if (looked < 4 || (zeros[0] <= many) == (zeros[1] <= many)) return;
        String name = zeros[0] > many ? "UTF-16BE" : "UTF-16LE";
        throw new MalformedRow(
                1,
                "every other byte is zero, as in UTF-16 without a byte-order mark; say --encoding "
                        + name
                        + ", or --encoding binary if the zeros are a part of the rows");
    }
}
