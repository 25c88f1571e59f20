package io.capstan.cli.sql;

import io.capstan.cli.sql.StatementSplitter.Piece;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import org.jspecify.annotations.Nullable;

/// Reads statements one at a time, so that a pipe is answered as it goes and the data of a `COPY`
/// can follow its statement.
final class Script {
    private static final String BYTE_ORDER_MARK = "\uFEFF";

    private final String name;
    private final LineSource lines;
    private final LineSource copyData;
    private final StatementSplitter splitter = new StatementSplitter();
    private int lineNumber;

    /// A script that holds its own `COPY` data.
    Script(String name, Reader text) {
        this(name, text, null);
    }

    private Script(String name, Reader text, @Nullable LineSource copyData) {
        this.name = name;
        this.lines = LineSource.of(text);
        this.copyData = copyData == null ? this::nextLine : copyData;
    }

    /// A script without a name, whose `COPY` data comes from elsewhere.
    static Script ofText(String text, LineSource copyData) {
        return new Script("", new StringReader(text), copyData);
    }

    /// The name of the file; empty for typed text.
    String name() {
        return name;
    }

    LineSource copyData() {
        return copyData;
    }

    /// The next statement or shell command, or null after the last.
    @Nullable Piece next() throws IOException {
        while (true) {
            Piece piece = splitter.poll();
            if (piece != null) return piece;
            String line = nextLine();
            if (line == null) break;
            splitter.add(line, lineNumber);
        }
        splitter.finish();
        return splitter.poll();
    }

    private @Nullable String nextLine() throws IOException {
        String line = lines.next();
        return ++lineNumber == 1 && line != null && line.startsWith(BYTE_ORDER_MARK)
                ? line.substring(1)
                : line;
    }
}
