package io.capstan.cli.sql;

import java.util.ArrayDeque;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Cuts lines into statements at the semicolons outside quotes, comments and parentheses. A
/// backslash where a statement could begin starts a shell command, which ends with its line.
final class StatementSplitter {
    /// A statement or shell command.
    ///
    /// @param code the text without its comments and quoted parts, in lower case
    /// @param line the number of the line on which it begins
    record Piece(String text, String code, int line) {}

    private static final Pattern TOKEN =
            Pattern.compile(
                    "(?s)(?<quote>[eE]?'|\"|\\$(?:[\\p{L}_][\\p{L}\\w]*)?\\$)|[\\p{L}_][\\p{L}\\w$]*|.");

    private final ArrayDeque<Piece> complete = new ArrayDeque<>();
    private final StringBuilder text = new StringBuilder();
    private final StringBuilder code = new StringBuilder();
    private String closingQuote = "";
    private boolean backslashEscapes;
    private int commentDepth;
    private int parenthesisDepth;
    private int firstLine;

    /// Adds a line with its line end.
    void add(String line, int number) {
        Matcher token = TOKEN.matcher(line);
        for (int at = 0; at < line.length(); ) {
            if (text.isEmpty()) firstLine = number;
            if (!closingQuote.isEmpty()) at += scanQuoted(line, at);
            else if (commentDepth > 0 || line.startsWith("/*", at)) at += scanComment(line, at);
            else if (line.startsWith("--", at)) at += addSpace(line.substring(at));
            else if (Character.isWhitespace(line.charAt(at)))
                at += addSpace(line.substring(at, at + 1));
            else if (text.isEmpty() && line.charAt(at) == '\\')
                at += addCommand(line.substring(at));
            else if (token.find(at)) at += addToken(token.group(), token.group("quote") != null);
        }
    }

    /// Removes the oldest complete piece; null if there is none.
    @Nullable Piece poll() {
        return complete.poll();
    }

    boolean isInsideStatement() {
        return !text.isEmpty() || commentDepth > 0;
    }

    /// Ends the input: the last statement needs no semicolon.
    void finish() {
        // An unclosed comment has swallowed the rest. The server reports it.
        if (commentDepth > 0 && text.isEmpty()) text.append("/*");
        commentDepth = 0;
        endStatement();
    }

    private int scanQuoted(String line, int at) {
        int length = 1;
        if (backslashEscapes && (line.charAt(at) == '\\' || line.startsWith("''", at))) {
            length = Math.min(2, line.length() - at);
        } else if (line.startsWith(closingQuote, at)) {
            length = closingQuote.length();
            closingQuote = "";
        }
        text.append(line, at, at + length);
        return length;
    }

    private int scanComment(String line, int at) {
        int change = line.startsWith("/*", at) ? 1 : line.startsWith("*/", at) ? -1 : 0;
        commentDepth += change;
        return addSpace(line.substring(at, at + (change == 0 ? 1 : 2)));
    }

    private int addSpace(String space) {
        if (!text.isEmpty()) {
            text.append(space);
            code.append(' ');
        }
        return space.length();
    }

    private int addCommand(String command) {
        text.append(command);
        endStatement();
        return command.length();
    }

    private int addToken(String token, boolean opensQuote) {
        if (token.equals(";") && parenthesisDepth == 0) {
            endStatement();
            return 1;
        }
        text.append(token);
        code.append(opensQuote ? " " : token);
        if (token.equals("(")) parenthesisDepth++;
        if (token.equals(")") && parenthesisDepth > 0) parenthesisDepth--;
        if (opensQuote) {
            backslashEscapes = token.equalsIgnoreCase("e'");
            closingQuote = backslashEscapes ? "'" : token;
        }
        return token.length();
    }

    private void endStatement() {
        if (!text.isEmpty())
            complete.add(
                    new Piece(
                            text.toString().strip(),
                            code.toString().toLowerCase(Locale.ROOT),
                            firstLine));
        text.setLength(0);
        code.setLength(0);
    }
}
