package io.capstan.sql.type.search;

import io.capstan.core.Bytes;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.type.search.TsQuery.Operator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Reads the syntax of `tsquery`, and that of `websearch_to_tsquery`, in which nothing is an error.
/// The caller says what a word stands for.
public final class TsQueryParser {
    private static final String OPERATORS = "!&|()<";

    /// Turns an operand into a part of the query.
    public interface Words {
        QueryPart of(String word, int weights, boolean isPrefix);
    }

    private final LexemeReader in;
    private final Words words;
    private int depth;

    private TsQueryParser(String text, Words words) {
        this.in = new LexemeReader(text, "tsquery");
        this.words = words;
    }

    /// Takes the words as they are.
    public static TsQuery literal(String text, Consumer<Notice> notices) {
        return parse(
                text,
                (word, weights, isPrefix) -> {
                    Bytes bytes = Bytes.utf8(word);
                    if (bytes.length() > TsVector.MAX_LEXEME_BYTES)
                        throw SqlErrors.of(
                                SqlState.PROGRAM_LIMIT_EXCEEDED,
                                "word is too long in tsquery: \"%s\"",
                                text);
                    return QueryPart.of(new TsQuery.Term(bytes, weights, isPrefix));
                },
                notices);
    }

    public static TsQuery parse(String text, Words words, Consumer<Notice> notices) {
        var parser = new TsQueryParser(text, words);
        if (!parser.in.hasMore()) return finish(text, null, notices);
        QueryPart query = parser.alternatives();
        if (parser.in.hasMore()) throw parser.in.syntaxError();
        return finish(text, query, notices);
    }

    /// The whole text is one operand.
    public static TsQuery plain(String text, Words words, Consumer<Notice> notices) {
        return finish(text, text.isEmpty() ? null : words.of(text, 0, false), notices);
    }

    public static TsQuery web(String text, Words words, Consumer<Notice> notices) {
        var parser = new TsQueryParser(text, words);
        if (!parser.in.hasMore()) return finish(text, null, notices);
        QueryPart query = parser.webConjunction();
        while (parser.in.hasMore()) {
            parser.in.at += "or".length();
            query = query.join(Operator.OR, 0, parser.webConjunction());
        }
        return finish(text, query, notices);
    }

    private static TsQuery finish(
            String text, @Nullable QueryPart query, Consumer<Notice> notices) {
        if (query == null) {
            notices.accept(Notice.of("text-search query doesn't contain lexemes: \"" + text + '"'));
            return TsQuery.EMPTY;
        }
        if (query.node() == null)
            notices.accept(
                    Notice.of(
                            "text-search query contains only stop words or doesn't contain lexemes, ignored"));
        return new TsQuery(query.node());
    }

    private QueryPart alternatives() {
        QueryPart part = conjunction();
        while (in.hasMore() && in.accept('|')) part = part.join(Operator.OR, 0, conjunction());
        return part;
    }

    private QueryPart conjunction() {
        QueryPart part = phrase();
        while (in.hasMore() && in.accept('&')) part = part.join(Operator.AND, 0, phrase());
        return part;
    }

    private QueryPart phrase() {
        QueryPart part = operand();
        while (in.hasMore() && in.accept('<')) {
            if (in.peek() != '-' && !in.atDigit()) throw in.syntaxError();
            int distance = in.accept('-') ? 1 : TsQuery.checkDistance(in.number());
            if (!in.accept('>') || in.peek() == LexemeReader.END) throw in.syntaxError();
            part = part.join(Operator.PHRASE, distance, operand());
        }
        return part;
    }

    private QueryPart operand() {
        if (!in.hasMore()) throw in.error("no operand in tsquery");
        if (in.peek() != '!' && in.peek() != '(') return term();
        depth += 2;
        TsQuery.checkLimits(depth, 0);
        boolean negates = in.text.charAt(in.at++) == '!';
        QueryPart part = negates ? operand().negated() : alternatives();
        if (!negates && !(in.hasMore() && in.accept(')'))) throw in.syntaxError();
        depth -= 2;
        return part;
    }

    private QueryPart term() {
        if (in.endsWord(OPERATORS + ":")) throw in.syntaxError();
        String word = in.word(OPERATORS + ":");
        int weights = 0;
        boolean isPrefix = false;
        if (in.accept(':')) {
            for (; in.peek() == '*' || Positions.weightOf(in.peek()) >= 0; in.at++) {
                if (in.peek() == '*') isPrefix = true;
                else weights |= 1 << Positions.weightOf(in.peek());
            }
        }
        return words.of(word, weights, isPrefix);
    }

    private QueryPart webConjunction() {
        QueryPart part = webOperand();
        while (skipOperators() && !atOr()) part = part.join(Operator.AND, 0, webOperand());
        return part;
    }

    private QueryPart webOperand() {
        int negations = 0;
        while (skipOperators() && in.accept('-')) negations++;
        QueryPart part = in.hasMore() ? words.of(webWord(), 0, false) : QueryPart.STOP_WORD;
        for (int i = 0; i < negations; i++) part = part.negated();
        return part;
    }

    private String webWord() {
        boolean quoted = in.accept('"');
        int from = in.at;
        if (!quoted) in.at++;
        while (quoted
                ? in.peek() != '"' && in.peek() != LexemeReader.END
                : !in.endsWord(OPERATORS + ":\"")) in.at++;
        String word = in.text.substring(from, in.at);
        if (quoted) in.accept('"');
        return word;
    }

    private boolean skipOperators() {
        while (in.hasMore() && OPERATORS.indexOf(in.peek()) >= 0) in.at++;
        return in.hasMore();
    }

    /// `or` is an operator if it is a word of its own and something follows.
    private boolean atOr() {
        int after = in.at + "or".length();
        if (after >= in.text.length() || !in.text.regionMatches(true, in.at, "or", 0, 2))
            return false;
        int next = in.text.codePointAt(after);
        if (next == '-' || next == '_' || Character.isLetterOrDigit(next)) return false;
        for (int i = after + Character.charCount(next); i < in.text.length(); i++) {
            if (!LexemeReader.isSpace(in.text.charAt(i))) return true;
        }
        return false;
    }
}
