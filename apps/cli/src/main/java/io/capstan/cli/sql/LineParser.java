package io.capstan.cli.sql;

import org.jline.reader.EOFError;
import org.jline.reader.ParsedLine;
import org.jline.reader.impl.DefaultParser;

/// Tells the line editor where words end, and that Enter continues an unfinished statement. The
/// whole statement thus stays editable, and becomes one entry of the history.
final class LineParser extends DefaultParser {
    LineParser() {
        setEscapeChars(new char[0]);
        setQuoteChars(new char[0]);
    }

    /// Replaces the words that newcomers try by the commands they mean.
    static String expandAlias(String line) {
        return switch (line.strip()) {
            case "exit", "exit;", "quit", "quit;" -> "\\q";
            case "help", "help;" -> "\\?";
            default -> line;
        };
    }

    @Override
    public ParsedLine parse(String line, int cursor, ParseContext context) {
        if (context == ParseContext.ACCEPT_LINE) {
            StatementSplitter splitter = new StatementSplitter();
            expandAlias(line).lines().forEach(part -> splitter.add(part + "\n", 1));
            if (splitter.isInsideStatement()) throw new EOFError(-1, -1, "unfinished statement");
        }
        return super.parse(line, cursor, context);
    }

    @Override
    public boolean isDelimiterChar(CharSequence buffer, int position) {
        char character = buffer.charAt(position);
        return !Character.isLetterOrDigit(character) && "_\\\"?".indexOf(character) < 0;
    }
}
