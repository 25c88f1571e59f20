package io.capstan.sql.search;

import io.capstan.core.Bytes;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.search.DocumentParser.Token;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.search.Positions;
import io.capstan.sql.type.search.QueryPart;
import io.capstan.sql.type.search.TsQuery;
import io.capstan.sql.type.search.TsQuery.Operator;
import io.capstan.sql.type.search.TsQueryParser;
import io.capstan.sql.type.search.TsVector;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/// Turns documents and queries into lexemes with one configuration, which names the `dictionaries`
/// for each kind of token. Every token that a dictionary knows takes a position, a stop word too.
public record Analyzer(Map<TokenKind, List<Dictionary>> dictionaries, TypeContext context) {
    public TsVector vector(String text) {
        return vector(List.of(text), 0);
    }

    /// With a `gap` of unused positions after each piece, no phrase spans two.
    public TsVector vector(List<String> pieces, int gap) {
        var lexemes = new ArrayList<TsVector.Lexeme>();
        int last = 0;
        for (String piece : pieces) {
            int before = lexemes.size();
            last =
                    analyze(
                            piece,
                            last,
                            (word, position) ->
                                    lexemes.add(
                                            new TsVector.Lexeme(
                                                    word, new int[] {Positions.of(position, 0)})));
            if (lexemes.size() > before) last += gap;
        }
        // PostgreSQL keeps one place fewer here than in a literal.
        return new TsVector(
                TsVector.of(lexemes).lexemes().stream()
                        .map(lexeme ->
                                lexeme.places().length < Positions.MAX_COUNT
                                        ? lexeme
                                        : new TsVector.Lexeme(
                                                lexeme.word(),
                                                Arrays.copyOf(
                                                        lexeme.places(), Positions.MAX_COUNT - 1)))
                        .toList());
    }

    /// An operand of a query stands for its lexemes, joined by `operator`.
    public TsQueryParser.Words queryWords(Operator operator) {
        return (text, weights, isPrefix) -> {
            var terms = new TreeMap<Integer, TsQuery.Term>();
            analyze(
                    text,
                    0,
                    (word, position) ->
                            terms.put(position, new TsQuery.Term(word, weights, isPrefix)));
            QueryPart part = null;
            int previous = 0;
            for (var term : terms.entrySet()) {
                int distance = operator == Operator.PHRASE ? term.getKey() - previous : 0;
                QueryPart next = QueryPart.of(term.getValue());
                part = part == null ? next : part.join(operator, distance, next);
                previous = term.getKey();
            }
            return part == null ? QueryPart.STOP_WORD : part;
        };
    }

    /// Returns the last position.
    private int analyze(String text, int lastPosition, ObjIntConsumer<Bytes> lexemes) {
        int position = lastPosition;
        for (var parser = parser(text); parser.hasNext(); ) {
            Token token = parser.next();
            String lexeme = isTooLong(token) ? null : lexize(token);
            if (lexeme == null) continue;
            position++;
            if (lexeme.isEmpty()) continue;
            Bytes word = Bytes.utf8(lexeme);
            if (word.length() <= TsVector.MAX_LEXEME_BYTES) lexemes.accept(word, position);
        }
        return position;
    }

    DocumentParser parser(String text) {
        // Each token becomes several objects.
        context.reserveValue(16L * text.length());
        return new DocumentParser(text, context::checkInterrupt);
    }

    /// Null if no dictionary knows the token.
    @Nullable String lexize(Token token) {
        String text = token.text();
        for (Dictionary dictionary : dictionaries.getOrDefault(token.kind(), List.of())) {
            String lexeme = dictionary.lexize(text);
            if (lexeme == null) continue;
            if (!dictionary.isFilter()) return lexeme;
            text = lexeme;
        }
        return null;
    }

    /// Such a token is ignored, and the client is told.
    boolean isTooLong(Token token) {
        int limit = TsVector.MAX_LEXEME_BYTES;
        if (token.text().length() <= limit / 3 || Bytes.utf8(token.text()).length() <= limit)
            return false;
        context.notice(
                Notice.of(SqlState.PROGRAM_LIMIT_EXCEEDED, "word is too long to be indexed")
                        .withDetail(
                                "Words longer than " + (limit + 1) + " characters are ignored."));
        return true;
    }
}
