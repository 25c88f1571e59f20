package io.capstan.cli.sql;

import java.util.ArrayDeque;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Cuts lines into statements at the semicolons outside quotes, comments, parentheses and `BEGIN
/// ATOMIC`. A backslash where a statement could begin starts a shell command, which ends with its
/// line.
final class StatementSplitter {
    /// A statement or shell command.
    ///
    /// @param code the text without its comments and quoted parts, in lower case
    /// @param line the number of the line on which its text begins
    /// @param codeLine the same after its leading comments
    record Piece(String text, String code, int line, int codeLine) {}

    private static final Pattern TOKEN =
            Pattern.compile(
                    "(?s)(?<quote>[eE]?'|\"|\\$(?:[\\p{L}_][\\p{L}\\w]*)?\\$)|[\\p{L}_][\\p{L}\\w$]*|.");

    private static final Pattern ROUTINE_BEFORE_ATOMIC =
            Pattern.compile("(?i)create +(or +replace +)?(function|procedure)\\b.*\\bbegin +");

    private final ArrayDeque<Piece> complete = new ArrayDeque<>();
    private final StringBuilder text = new StringBuilder();
    private final StringBuilder code = new StringBuilder();
    private String closingQuote = "";
    private boolean backslashEscapes;
    private int commentDepth;
    private int parenthesisDepth;
    private boolean isInBody;
    private boolean isAtStatementStart;
    private int firstLine;
    private int firstCodeLine;

    /// Adds a line with its line end.
    void add(String line, int number) {
        Matcher token = TOKEN.matcher(line);
        for (int at = 0; at < line.length(); ) {
            if (text.isEmpty()) firstLine = number;
            if (code.isEmpty()) firstCodeLine = number;
            if (!closingQuote.isEmpty()) at += scanQuoted(line, at);
            else if (commentDepth > 0 || line.startsWith("/*", at)) at += scanComment(line, at);
            else if (line.startsWith("--", at)) at += addSpace(line.substring(at));
            else if (Character.isWhitespace(line.charAt(at)))
                at += addSpace(line.substring(at, at + 1));
            else if (code.isEmpty() && line.charAt(at) == '\\')
                at += addCommand(line.substring(at));
            else if (token.find(at)) at += addToken(token.group(), token.group("quote") != null);
        }
    }

    /// Removes the oldest complete piece; null if there is none.
    @Nullable Piece poll() {
        return complete.poll();
    }

    boolean isInsideStatement() {
        return !code.isEmpty() || commentDepth > 0;
    }

    /// Ends the input: the last statement needs no semicolon.
    void finish() {
        // An unclosed comment has swallowed the rest. The server reports it.
        if (commentDepth > 0 && code.isEmpty()) addCommand("/*");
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
        String part = line.substring(at, at + (change == 0 ? 1 : 2));
        if (!text.isEmpty()) return addSpace(part);
        // A comment before a statement can hold a hint or a trace context.
        text.append(part);
        return part.length();
    }

    private int addSpace(String space) {
        if (!text.isEmpty()) text.append(space);
        if (!code.isEmpty()) code.append(' ');
        return space.length();
    }

    private int addCommand(String command) {
        text.setLength(0);
        text.append(command);
        code.append(command);
        endStatement();
        return command.length();
    }

    private int addToken(String token, boolean opensQuote) {
        if (parenthesisDepth == 0) followBody(token.toLowerCase(Locale.ROOT));
        if (token.equals(";") && parenthesisDepth == 0 && !isInBody) {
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

    /// The `END` of a body stands where a statement could begin, unlike that of a `CASE`.
    private void followBody(String token) {
        boolean opens =
                !isInBody
                        && token.equals("atomic")
                        && ROUTINE_BEFORE_ATOMIC.matcher(code).matches();
        if (opens) isInBody = true;
        else if (isAtStatementStart && token.equals("end")) isInBody = false;
        isAtStatementStart = opens || token.equals(";");
    }

    private void endStatement() {
        if (!code.isEmpty())
            complete.add(
                    new Piece(
                            text.toString().strip(),
                            code.toString().toLowerCase(Locale.ROOT),
                            firstLine,
                            firstCodeLine));
        text.setLength(0);
        code.setLength(0);
    }
}
