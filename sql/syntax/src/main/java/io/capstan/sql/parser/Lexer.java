package io.capstan.sql.parser;

import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Token.Kind;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Splits text into tokens, one at a time. Strings always follow `standard_conforming_strings`.
final class Lexer {
    private static final String OPERATOR_CHARACTERS = "+-*/<>=~!@#%^&|`?";
    private static final String STANDARD_OPERATOR_CHARACTERS = "+-*/<>=";

    private static final Pattern ESCAPE_CHARACTER =
            Pattern.compile("[\\p{ASCII}&&[^\\p{XDigit}+'\"\\s]]");

    private final SourceText source;
    private final Consumer<Notice> notices;
    private int start;

    /// The comments that begin with `/*+`, by their positions.
    private final NavigableMap<Integer, String> hints = new TreeMap<>();

    private final String text;

    /// The end of a run of signs that was cut off an operator. Each sign is a token of its own.
    private int signsEnd;

    Lexer(String text, Consumer<Notice> notices) {
        this.source = new SourceText(text);
        this.notices = notices;
        this.text = text;
    }

    Token next() {
        skipBlanksAndComments();
        start = source.index();
        if (source.atEnd()) {
            return token(Kind.END, "");
        }
        char first = source.peek(0);
        if (SourceText.isLetter(first)) {
            return wordOrPrefixedLiteral(first);
        }
        if (SourceText.isDigit(first) || (first == '.' && SourceText.isDigit(source.peek(1)))) {
            return number();
        }
        return switch (first) {
            case '\'' -> token(Kind.STRING, QuotedText.string(source, start));
            case '"' -> token(Kind.QUOTED_NAME, truncate(QuotedText.name(source, start)));
            case '$' -> parameterOrDollarString();
            default ->
                    start >= signsEnd && OPERATOR_CHARACTERS.indexOf(first) >= 0
                            ? operator()
                            : punctuation();
        };
    }

    /// See [Parser#withEscapeStrings].
    String withEscapeStrings() {
        var result = new StringBuilder();
        int copied = 0;
        do {
            skipBlanksAndComments();
            while (source.at("'")) {
                int quote = source.index();
                var _ = QuotedText.escapeString(source, quote);
                if (source.since(quote).contains("\\")) {
                    // Apart from its quote, the N of N'...' must be spelled NCHAR.
                    boolean isNational =
                            quote == start + 1 && "nN".indexOf(text.charAt(start)) >= 0;
                    result.append(text, copied, quote).append(isNational ? "CHAR E" : " E");
                    copied = quote;
                }
                skipBlanksAndComments();
            }
        } while (next().kind() != Kind.END);
        return result.append(text, copied, text.length()).toString();
    }

    private void skipBlanksAndComments() {
        source.skipBlanks();
        while (source.at("/*")) {
            skipNestedComment();
            source.skipBlanks();
        }
    }

    private void skipNestedComment() {
        int commentStart = source.index();
        int open = 0;
        do {
            if (source.atEnd()) {
                throw source.error("unterminated /* comment", commentStart);
            }
            if (source.accept("/*")) {
                open++;
            } else if (source.accept("*/")) {
                open--;
            } else {
                source.skip(1);
            }
        } while (open > 0);
        if (text.startsWith("/*+", commentStart))
            hints.put(commentStart, text.substring(commentStart + 3, source.index() - 2));
    }

    /// The texts of the hints before this position that no earlier call has returned.
    String takeHints(int end) {
        if (hints.isEmpty()) return "";
        String taken = String.join(" ", hints.headMap(end).values());
        hints.headMap(end).clear();
        return taken;
    }

    private Token wordOrPrefixedLiteral(char first) {
        if (source.peek(1) == '\'' && "eEbBxXnN".indexOf(first) >= 0) {
            source.skip(1);
            return switch (first) {
                case 'e', 'E' -> token(Kind.STRING, QuotedText.escapeString(source, start));
                case 'n', 'N' -> word("nchar");
                default ->
                        token(
                                Kind.BIT_STRING,
                                Character.toLowerCase(first) + QuotedText.string(source, start));
            };
        }
        if ((first == 'u' || first == 'U')
                && source.peek(1) == '&'
                && (source.peek(2) == '\'' || source.peek(2) == '"')) {
            source.skip(2);
            return unicodeLiteral();
        }
        source.skipWord();
        return word(truncate(Identifiers.fold(source.since(start))));
    }

    private Token unicodeLiteral() {
        int contentPosition = source.position(source.index()) + 1;
        boolean isString = source.peek(0) == '\'';
        String content =
                isString ? QuotedText.string(source, start) : QuotedText.name(source, start);
        String value = Escapes.unicode(content, contentPosition, escapeCharacter());
        return isString ? token(Kind.STRING, value) : token(Kind.QUOTED_NAME, truncate(value));
    }

    /// Reads an optional `UESCAPE '!'`, which becomes part of the current token.
    private String escapeCharacter() {
        int literalEnd = source.index();
        skipBlanksAndComments();
        int wordStart = source.index();
        source.skipWord();
        if (!Identifiers.fold(source.since(wordStart)).equals("uescape")) {
            source.moveTo(literalEnd);
            return "\\";
        }
        skipBlanksAndComments();
        int markStart = source.index();
        String mark;
        if (source.at("'")) {
            mark = QuotedText.string(source, markStart);
        } else if (source.at("e'") || source.at("E'")) {
            source.skip(1);
            mark = QuotedText.escapeString(source, markStart);
        } else {
            throw source.error("UESCAPE must be followed by a simple string literal", markStart);
        }
        if (!ESCAPE_CHARACTER.matcher(mark).matches()) {
            throw source.error("invalid Unicode escape character", markStart);
        }
        return mark;
    }

    private Token number() {
        Kind kind = Kind.INTEGER;
        skipDigits();
        if (!source.at("..") && source.accept(".")) {
            kind = Kind.DECIMAL;
            skipDigits();
        }
        if (acceptExponent()) {
            kind = Kind.DECIMAL;
        }
        refuseLetters("numeric literal");
        return token(kind, source.since(start));
    }

    private boolean acceptExponent() {
        if (source.peek(0) != 'e' && source.peek(0) != 'E') {
            return false;
        }
        if (!isSign(source.peek(1)) && !SourceText.isDigit(source.peek(1))) {
            return false;
        }
        source.skip(isSign(source.peek(1)) ? 2 : 1);
        if (!SourceText.isDigit(source.peek(0))) {
            throw source.error("trailing junk after numeric literal", start);
        }
        skipDigits();
        return true;
    }

    private Token parameterOrDollarString() {
        source.skip(1);
        if (SourceText.isDigit(source.peek(0))) {
            skipDigits();
            refuseLetters("parameter");
            return token(Kind.PARAMETER, source.since(start + 1));
        }
        while (SourceText.isLetter(source.peek(0)) || SourceText.isDigit(source.peek(0))) {
            source.skip(1);
        }
        if (source.accept("$")) {
            return token(Kind.STRING, QuotedText.dollarString(source, start));
        }
        source.moveTo(start);
        return punctuation();
    }

    private Token operator() {
        boolean standard = true;
        while (OPERATOR_CHARACTERS.indexOf(source.peek(0)) >= 0
                && !source.at("--")
                && !source.at("/*")) {
            standard &= STANDARD_OPERATOR_CHARACTERS.indexOf(source.next()) >= 0;
        }
        // In `a=-1` the sign belongs to the operand.
        signsEnd = source.index();
        while (standard && source.index() > start + 1 && isSign(source.peek(-1))) {
            source.skip(-1);
        }
        String symbol = source.since(start);
        if (symbol.length() > Identifiers.MAX_BYTES) {
            throw source.error("operator too long", start);
        }
        return switch (symbol) {
            case "+", "-", "*", "/", "%", "^", "<", ">", "=", "<=", ">=", "<>", "=>" ->
                    token(Kind.SYMBOL, symbol);
            case "!=" -> token(Kind.SYMBOL, "<>");
            default -> token(Kind.OPERATOR, symbol);
        };
    }

    private Token punctuation() {
        source.skip(source.at("::") || source.at(":=") || source.at("..") ? 2 : 1);
        return token(Kind.SYMBOL, source.since(start));
    }

    private void refuseLetters(String after) {
        if (SourceText.isLetter(source.peek(0))) {
            source.skipWord();
            throw source.error("trailing junk after " + after, start);
        }
    }

    private void skipDigits() {
        while (SourceText.isDigit(source.peek(0))) {
            source.skip(1);
        }
    }

    private String truncate(String name) {
        String kept = Identifiers.truncate(name);
        if (kept.length() < name.length()) {
            notices.accept(
                    Notice.of(
                            SqlState.NAME_TOO_LONG,
                            "identifier \"" + name + "\" will be truncated to \"" + kept + '"'));
        }
        return kept;
    }

    private Token word(String word) {
        return new Token(
                Kind.WORD,
                word,
                Keywords.find(word),
                start,
                source.index(),
                source.position(start));
    }

    private Token token(Kind kind, String value) {
        return new Token(kind, value, null, start, source.index(), source.position(start));
    }

    private static boolean isSign(char c) {
        return c == '+' || c == '-';
    }
}
