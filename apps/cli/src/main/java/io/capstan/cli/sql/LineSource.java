package io.capstan.cli.sql;

import java.io.IOException;
import java.io.Reader;
import org.jspecify.annotations.Nullable;

/// Lines of text with their line ends, which matter inside strings and CSV fields.
interface LineSource {
    /// The next line, or null after the last.
    @Nullable String next() throws IOException;

    static LineSource of(Reader in) {
        return () -> {
            StringBuilder line = new StringBuilder();
            for (int next = in.read(); next >= 0; next = in.read()) {
                line.append((char) next);
                if (next == '\n') break;
            }
            return line.isEmpty() ? null : line.toString();
        };
    }
}
