package io.capstan.sql.parser;

import io.capstan.sql.syntax.Command;
import io.capstan.sql.syntax.Statement;

/// DECLARE, FETCH, MOVE and CLOSE.
final class CursorGrammar {
    private CursorGrammar() {}

    static Statement declare(Tokens in) {
        Token first = in.current();
        in.expect("declare");
        String name = NameGrammar.name(in);
        while (!in.accept("cursor")) {
            in.refuseAny("DECLARE ...", "binary", "scroll");
            if (!in.acceptPhrase("no", "scroll")) {
                in.expectAny("insensitive", "asensitive");
            }
        }
        boolean held = !in.acceptPhrase("without", "hold") && in.acceptPhrase("with", "hold");
        in.expect("for");
        return new Command.DeclareCursor(name, QueryGrammar.query(in), held, in.textSince(first));
    }

    static Statement fetch(Tokens in) {
        boolean move = in.expectAny("fetch", "move").equals("move");
        boolean onlyName =
                in.current().isName()
                        && (in.following().kind() == Token.Kind.END
                                || in.following().syntax().equals(";"));
        long count = onlyName ? 1 : count(in);
        in.acceptAny("from", "in");
        return new Command.Fetch(NameGrammar.name(in), count, move);
    }

    static Statement close(Tokens in) {
        in.expect("close");
        return new Command.CloseCursor(in.accept("all") ? null : NameGrammar.name(in));
    }

    private static long count(Tokens in) {
        in.refuseAny("FETCH", "prior", "first", "last", "absolute", "relative", "backward");
        if (in.accept("next")) {
            return 1;
        }
        in.accept("forward");
        if (in.accept("all")) {
            return Long.MAX_VALUE;
        }
        in.refuse("-", "FETCH BACKWARD");
        int count = in.accept("+") || in.current().isNumber() ? LiteralGrammar.unsignedInt(in) : 1;
        if (count == 0) {
            throw in.unsupported("FETCH 0");
        }
        return count;
    }
}
