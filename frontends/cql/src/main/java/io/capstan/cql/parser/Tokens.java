package io.capstan.cql.parser;

import io.capstan.cql.error.CqlException;
import io.capstan.cql.parser.Token.Sort;
import io.capstan.cql.syntax.QualifiedName;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The parser's position in a statement, and the phrases that all statements share.
final class Tokens {
    /// A deeper term or type is a syntax error, so that no recursion overflows the stack.
    private static final int MAX_DEPTH = 100;

    private final String text;
    private final List<Token> tokens;
    private final @Nullable String keyspace;
    private int at;
    private int depth;

    /// Names without a keyspace get `keyspace`.
    Tokens(String text, @Nullable String keyspace) {
        this.text = text;
        this.keyspace = keyspace;
        tokens = Lexer.split(text);
    }

    @Nullable String keyspace() {
        return keyspace;
    }

    Token peek() {
        return peek(0);
    }

    Token peek(int ahead) {
        return tokens.get(Math.min(at + ahead, tokens.size() - 1));
    }

    Token next() {
        Token token = peek();
        at++;
        return token;
    }

    boolean at(String... words) {
        for (int i = 0; i < words.length; i++) if (!peek(i).is(words[i])) return false;
        return true;
    }

    /// Takes all of the words, or none.
    boolean take(String... words) {
        if (!at(words)) return false;
        at += words.length;
        return true;
    }

    void expect(String... words) {
        for (String word : words) {
            if (!take(word))
                throw error(
                        "mismatched input '"
                                + shown()
                                + "' expecting '"
                                + word.toUpperCase(Locale.ROOT)
                                + "'");
        }
    }

    String expect(Sort sort) {
        if (peek().sort() != sort) throw unexpected();
        return next().text();
    }

    String name() {
        if (!peek().isName() || peek().text().isEmpty()) throw unexpected();
        return next().text();
    }

    QualifiedName qualifiedName() {
        String first = name();
        return take(".") ? new QualifiedName(first, name()) : new QualifiedName(keyspace, first);
    }

    <T> List<T> separated(String separator, Supplier<T> element) {
        var elements = new ArrayList<T>();
        do elements.add(element.get());
        while (take(separator));
        return elements;
    }

    /// A list with commas that may be empty.
    <T> List<T> enclosed(String open, String close, Supplier<T> element) {
        expect(open);
        List<T> elements = at(close) ? List.of() : separated(",", element);
        expect(close);
        return elements;
    }

    List<String> names() {
        expect("(");
        List<String> names = separated(",", this::name);
        expect(")");
        return names;
    }

    <T> T nested(Supplier<T> phrase) {
        int outer = depth;
        deepen();
        T result = phrase.get();
        depth = outer;
        return result;
    }

    /// Counts one more level until the enclosing [#nested] phrase ends.
    void deepen() {
        if (++depth > MAX_DEPTH)
            throw error("the statement is nested more than " + MAX_DEPTH + " levels deep");
    }

    CqlException unexpected() {
        return error("no viable alternative at input '" + shown() + "'");
    }

    CqlException error(String problem) {
        return Lexer.error(text, peek().from(), problem);
    }

    private String shown() {
        return peek().sort() == Sort.END ? "<EOF>" : text.substring(peek().from(), peek().until());
    }
}
