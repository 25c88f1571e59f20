package io.capstan.sql.parser;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.CursorOptions;
import io.capstan.sql.syntax.FetchDirection;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.Statement;
import java.util.ArrayList;
import java.util.List;

/// DECLARE, FETCH, MOVE and CLOSE.
final class CursorGrammar {
    private CursorGrammar() {}

    static Statement declare(Tokens in) {
        Token first = in.current();
        in.expect("declare");
        String name = NameGrammar.name(in);
        List<String> words = new ArrayList<>();
        while (!in.accept("cursor")) {
            in.add(
                    words,
                    in.acceptPhrase("no", "scroll")
                            ? "no scroll"
                            : in.expectAny("binary", "scroll", "insensitive", "asensitive"));
        }
        boolean held = !in.acceptPhrase("without", "hold") && in.acceptPhrase("with", "hold");
        in.expect("for");
        Query query = QueryGrammar.query(in);
        return new Command.DeclareCursor(
                name, query, options(words, held, query), in.textSince(first));
    }

    private static CursorOptions options(List<String> words, boolean held, Query query) {
        if (words.contains("scroll") && words.contains("no scroll"))
            throw invalid("cannot specify both SCROLL and NO SCROLL");
        if (words.contains("asensitive") && words.contains("insensitive"))
            throw invalid("cannot specify both ASENSITIVE and INSENSITIVE");
        if (words.contains("insensitive") && !query.locking().isEmpty()) {
            String strength = query.locking().getFirst().strength().name().replace('_', ' ');
            throw invalid("DECLARE INSENSITIVE CURSOR ... FOR " + strength + " is not valid")
                    .withDetail("Insensitive cursors must be READ ONLY.");
        }
        CursorOptions.Scroll scroll = CursorOptions.Scroll.UNSPECIFIED;
        if (words.contains("scroll")) scroll = CursorOptions.Scroll.SCROLL;
        if (words.contains("no scroll")) scroll = CursorOptions.Scroll.NO_SCROLL;
        return new CursorOptions(words.contains("binary"), scroll, held);
    }

    private static SqlException invalid(String message) {
        return new SqlException(SqlState.INVALID_CURSOR_DEFINITION, message);
    }

    static Statement fetch(Tokens in) {
        boolean move = in.expectAny("fetch", "move").equals("move");
        boolean onlyName =
                in.current().isName()
                        && (in.following().kind() == Token.Kind.END
                                || in.following().syntax().equals(";"));
        Step step = onlyName ? new Step(FetchDirection.FORWARD, 1) : step(in);
        in.acceptAny("from", "in");
        return new Command.Fetch(NameGrammar.name(in), step.direction(), step.count(), move);
    }

    static Statement close(Tokens in) {
        in.expect("close");
        return new Command.CloseCursor(in.accept("all") ? null : NameGrammar.name(in));
    }

    private record Step(FetchDirection direction, long count) {}

    private static Step step(Tokens in) {
        if (in.accept("next")) return new Step(FetchDirection.FORWARD, 1);
        if (in.accept("prior")) return new Step(FetchDirection.FORWARD, -1);
        if (in.accept("first")) return new Step(FetchDirection.ABSOLUTE, 1);
        if (in.accept("last")) return new Step(FetchDirection.ABSOLUTE, -1);
        if (in.accept("absolute")) return new Step(FetchDirection.ABSOLUTE, signed(in));
        if (in.accept("relative")) return new Step(FetchDirection.RELATIVE, signed(in));
        boolean backward = !in.accept("forward") && in.accept("backward");
        long count = 1;
        if (in.accept("all")) count = Long.MAX_VALUE;
        else if (LiteralGrammar.atSignedNumber(in)) count = signed(in);
        return new Step(FetchDirection.FORWARD, backward ? -count : count);
    }

    private static long signed(Tokens in) {
        long sign = !in.accept("+") && in.accept("-") ? -1 : 1;
        return sign * LiteralGrammar.unsignedInt(in);
    }
}
