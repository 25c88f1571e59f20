package io.capstan.transfer.read;

import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/// The lines of a file or a pipe, decoded as for an import. They end with LF, CRLF or CR. A line is
/// returned as soon as it is complete, without waiting for the next.
public final class TextLines {
    private final DecodedInput input;
    private final int maxCharacters;
    private long number;
    private int previous;

    /// `encoding`: a name that [#isEncoding] accepts. Waits for the first bytes.
    public TextLines(InputStream in, Optional<String> encoding, int maxCharacters)
            throws IOException {
        this.input = new DecodedInput(in, encoding.flatMap(TextEncoding::named), false);
        this.maxCharacters = maxCharacters;
    }

    public static boolean isEncoding(String name) {
        return TextEncoding.named(name).isPresent();
    }

    /// Empty at the end. Throws a [MalformedRow] for a line that is too long or cannot be decoded.
    public Optional<String> next() throws IOException {
        int c = input.next();
        if (previous == '\r' && c == '\n') c = input.next();
        if (c == DecodedInput.END) return Optional.empty();
        number++;
        StringBuilder line = new StringBuilder();
        for (; c != DecodedInput.END && c != '\n' && c != '\r'; c = input.next()) {
            if (line.length() == maxCharacters)
                throw malformed(
                        "the line has more than " + maxCharacters + " characters; shorten it");
            line.append((char) c);
        }
        previous = c;
        return Optional.of(line.toString());
    }

    /// The number of the last line that was returned, from 1.
    public long number() {
        return number;
    }

    /// A problem in that line.
    public MalformedRow malformed(String problem) {
        return new MalformedRow(Math.max(1, number), problem);
    }

    /// The bytes that a part of a line is stored as.
    public byte[] stored(String text) {
        return input.encoding().stored(text);
    }
}
