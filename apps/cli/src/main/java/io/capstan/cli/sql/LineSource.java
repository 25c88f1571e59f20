package io.capstan.cli.sql;

import java.io.IOException;
import java.io.PushbackReader;
import java.io.Reader;
import org.jspecify.annotations.Nullable;

/// Lines of text with their line ends, which matter inside strings and CSV fields.
interface LineSource {
    /// The next line, or null after the last.
    @Nullable String next() throws IOException;

    /// A line ends with LF, CR LF, or CR alone.
    static LineSource of(Reader text) {
        var in = new PushbackReader(text);
        return () -> {
            StringBuilder line = new StringBuilder();
            for (int next = in.read(); next >= 0; next = in.read()) {
                line.append((char) next);
                if (next == '\n' || (next == '\r' && peek(in) != '\n')) break;
            }
            return line.isEmpty() ? null : line.toString();
        };
    }

    private static int peek(PushbackReader in) throws IOException {
        int next = in.read();
        if (next >= 0) in.unread(next);
        return next;
    }
}
