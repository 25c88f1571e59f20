package io.capstan.sql.binder;

import java.util.List;
import java.util.function.Consumer;

/// The text of a definition while it is printed, with PostgreSQL's line breaks and indentation.
final class DefinitionLayout {
    /// The indentation of a nested query.
    static final int STEP = 8;

    /// Deeper levels are indented less, and finally start at the left again.
    private static final int MAX_INDENT = 40;

    private final StringBuilder text = new StringBuilder();
    private final int wrapColumn;
    private final boolean isFlat;
    int indent;

    /// Lists break their line beyond `wrapColumn`; never if it is negative.
    DefinitionLayout(int wrapColumn) {
        this(wrapColumn, false);
    }

    private DefinitionLayout(int wrapColumn, boolean isFlat) {
        this.wrapColumn = wrapColumn;
        this.isFlat = isFlat;
    }

    static DefinitionLayout onOneLine() {
        return new DefinitionLayout(-1, true);
    }

    /// Writes the first keyword of a statement, whose content is indented.
    DefinitionLayout open(String keyword) {
        indent += STEP;
        return write(isFlat ? keyword : " " + keyword);
    }

    /// Starts a line, or writes a space if there is only one line.
    DefinitionLayout gap() {
        return isFlat ? write(" ") : line();
    }

    DefinitionLayout write(String more) {
        text.append(more);
        return this;
    }

    /// Starts a line at the current indentation.
    DefinitionLayout line() {
        return lineAt(indent, 0);
    }

    /// Starts the line of a clause, which stands to the left of its query's content.
    DefinitionLayout clause(int offset, String keyword) {
        return lineAt(indent - STEP, offset).write(keyword);
    }

    <T> void list(List<T> items, String separator, Consumer<T> printer) {
        for (int i = 0; i < items.size(); i++) {
            if (i > 0) write(separator);
            printer.accept(items.get(i));
        }
    }

    /// The items of SELECT or FROM.
    <T> void wrappedList(List<T> items, Consumer<T> printer) {
        boolean afterSeveralLines = false;
        for (int i = 0; i < items.size(); i++) {
            if (i > 0) write(", ");
            int start = text.length();
            String before = text.substring(text.lastIndexOf("\n") + 1);
            // The mark keeps an item that starts a line from removing the spaces before it.
            text.append('|');
            printer.accept(items.get(i));
            String item = text.substring(start + 1);
            text.setLength(start);
            if (item.startsWith("\n")) removeTrailingSpaces();
            else if (i > 0
                    && wrapColumn >= 0
                    && (before.length() + item.length() > wrapColumn || afterSeveralLines))
                clause(4, "");
            write(item);
            afterSeveralLines = item.indexOf('\n', 1) > 0;
        }
    }

    private DefinitionLayout lineAt(int level, int offset) {
        if (isFlat) return this;
        removeTrailingSpaces();
        int spaces =
                level < MAX_INDENT
                        ? Math.max(level, 0)
                        : (MAX_INDENT + (level - MAX_INDENT) / 4) % MAX_INDENT;
        return write("\n" + " ".repeat(spaces + offset));
    }

    private void removeTrailingSpaces() {
        while (!text.isEmpty() && text.charAt(text.length() - 1) == ' ')
            text.setLength(text.length() - 1);
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
