package io.capstan.sql.parser;

import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Token.Kind;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The tokens that remain to be parsed. `at` looks, `accept` consumes if it matches, and `expect`
/// fails if it does not.
final class Tokens {
    private final String text;
    private final Lexer lexer;
    private final NestingLimit nesting = new NestingLimit();
    private final List<TableGrammar.Into> intoClauses = new ArrayList<>();
    private Token current;
    private @Nullable Token following;

    /// Held back until the parser reaches it, because an earlier syntax error takes priority.
    private @Nullable SqlException lexicalError;

    private int consumedEnd;
    private int consumedCount;
    private final Fingerprint fingerprint = new Fingerprint();

    private final List<String> tablesRead = new ArrayList<>();

    Tokens(String text, Consumer<Notice> notices) {
        this.text = text;
        this.lexer = new Lexer(text, notices);
        this.current = lexer.next();
    }

    NestingLimit nesting() {
        return nesting;
    }

    /// Those of the statement so far.
    List<TableGrammar.Into> intoClauses() {
        return intoClauses;
    }

    /// The unqualified names in FROM so far.
    List<String> tablesRead() {
        return tablesRead;
    }

    Token current() {
        return current;
    }

    String syntax() {
        return current.syntax();
    }

    int position() {
        return current.position();
    }

    Token following() {
        if (following == null) {
            try {
                following = lexer.next();
            } catch (SqlException error) {
                lexicalError = error;
                following =
                        new Token(
                                Kind.INVALID,
                                "",
                                null,
                                current.end(),
                                current.end(),
                                error.position());
            }
        }
        return following;
    }

    Token next() {
        Token consumed = current;
        current = following();
        following = null;
        consumedEnd = consumed.end();
        var _ = fingerprint.add(consumed);
        if (lexicalError != null) {
            throw lexicalError;
        }
        if (++consumedCount > Parser.MAX_TOKENS) {
            throw tooManyTokens();
        }
        return consumed;
    }

    /// Consumes the current token, which is a syntax error unless it is `valid`.
    Token nextIf(boolean valid) {
        if (!valid) {
            throw syntaxError();
        }
        return next();
    }

    boolean at(Kind kind) {
        return current.kind() == kind;
    }

    boolean at(String syntax) {
        return syntax().equals(syntax);
    }

    boolean at(String first, String second) {
        return at(first) && following().syntax().equals(second);
    }

    /// Whether this word comes after the [#following] token.
    boolean isFollowingBefore(String word) {
        String rest =
                text.substring(following().end(), Math.min(text.length(), following().end() + 256));
        return rest.stripLeading().regionMatches(true, 0, word, 0, word.length());
    }

    boolean atAny(String... choices) {
        for (String choice : choices) {
            if (at(choice)) {
                return true;
            }
        }
        return false;
    }

    boolean atStatementEnd() {
        return at(Kind.END) || at(";");
    }

    /// Also where the next element of CREATE SCHEMA begins.
    boolean atElementEnd() {
        return atStatementEnd() || at("create") || at("grant");
    }

    boolean accept(String syntax) {
        boolean found = at(syntax);
        if (found) {
            next();
        }
        return found;
    }

    /// Consumes two tokens or none.
    boolean accept(String first, String second) {
        return at(first, second) && acceptPhrase(first, second);
    }

    boolean acceptAny(String... choices) {
        return atAny(choices) && accept(syntax());
    }

    /// Accepts the first word, after which the rest must follow.
    boolean acceptPhrase(String first, String... rest) {
        boolean found = accept(first);
        if (found) {
            expect(rest);
        }
        return found;
    }

    void expect(String... sequence) {
        for (String syntax : sequence) {
            nextIf(at(syntax));
        }
    }

    /// Consumes one of the choices and returns it.
    String expectAny(String... choices) {
        return nextIf(atAny(choices)).value();
    }

    /// Consumes a word that names a constant of the enum.
    <E extends Enum<E>> E expectConstant(Class<E> type) {
        for (E constant : type.getEnumConstants()) {
            if (accept(constant.name().toLowerCase(Locale.ROOT))) {
                return constant;
            }
        }
        throw syntaxError();
    }

    /// One or more items with commas between them.
    <T> List<T> list(Function<Tokens, T> item) {
        return listAfter(item.apply(this), ",", item);
    }

    <T> List<T> listAfter(T first, String separator, Function<Tokens, T> item) {
        if (!at(separator)) {
            return List.of(first);
        }
        List<T> items = new ArrayList<>();
        items.add(first);
        while (accept(separator)) {
            add(items, item.apply(this));
        }
        return Collections.unmodifiableList(items);
    }

    <T> void add(List<T> items, T item) {
        if (items.size() >= Parser.MAX_LIST_ITEMS) {
            throw tooLarge("list has more than " + Parser.MAX_LIST_ITEMS + " items");
        }
        items.add(item);
    }

    <T> T parenthesized(Function<Tokens, T> content) {
        expect("(");
        T result = content.apply(this);
        expect(")");
        return result;
    }

    <T> List<T> parenthesizedList(Function<Tokens, T> item) {
        return parenthesized(_ -> list(item));
    }

    /// A list in parentheses, or an empty list if no parenthesis follows.
    <T> List<T> optionalList(Function<Tokens, T> item) {
        return at("(") ? parenthesizedList(item) : List.of();
    }

    /// The text from a token to the last one consumed.
    String textSince(Token first) {
        return text.substring(first.start(), consumedEnd);
    }

    /// The statement from a token to the last one consumed. The next begins after this call. A lone
    /// semicolon `isEmpty`, and leaves the hints to the next statement.
    StatementText endStatement(Token first, boolean isEmpty) {
        return new StatementText(
                text,
                first.start(),
                Math.max(first.start(), consumedEnd),
                fingerprint.take(),
                lexer.takeHints(isEmpty ? first.start() : current.start()));
    }

    /// Refuses a feature if the word that introduces it comes next.
    void refuse(String syntax, String feature) {
        if (at(syntax)) {
            throw unsupported(feature);
        }
    }

    /// Refuses any of the words under the name "`context` WORD".
    void refuseAny(String context, String... words) {
        if (atAny(words)) {
            throw unsupported((context + " " + syntax().toUpperCase(Locale.ROOT)).strip());
        }
    }

    UnsupportedSyntaxException unsupported(String feature) {
        return new UnsupportedSyntaxException(feature, position());
    }

    SqlException syntaxError() {
        String place =
                at(Kind.END)
                        ? "end of input"
                        : "or near \"" + text.substring(current.start(), current.end()) + '"';
        return error("syntax error at " + place, position());
    }

    static SqlException error(String message, int position) {
        return new SqlException(SqlState.SYNTAX_ERROR, message).at(position);
    }

    static SqlException tooManyTokens() {
        return tooLarge("SQL text has more than " + Parser.MAX_TOKENS + " tokens");
    }

    private static SqlException tooLarge(String message) {
        return new SqlException(SqlState.PROGRAM_LIMIT_EXCEEDED, message)
                .withHint("Split the statement, pass an array as a parameter, or use COPY.");
    }
}
