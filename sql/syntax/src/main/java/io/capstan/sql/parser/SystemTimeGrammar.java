package io.capstan.sql.parser;

import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.FromItem;
import io.capstan.sql.syntax.SystemTime;
import java.util.List;

/// AS OF SYSTEM TIME, which PostgreSQL lacks.
final class SystemTimeGrammar {
    private SystemTimeGrammar() {}

    /// `AS of` alone remains an alias.
    static boolean isAt(Tokens in) {
        return in.at("as", "of") && in.isFollowingBefore("system");
    }

    static Expr time(Tokens in) {
        in.expect("as", "of", "system", "time");
        return ExpressionGrammar.expression(in);
    }

    static List<FromItem> after(Tokens in, List<FromItem> from) {
        return !from.isEmpty() && isAt(in) ? SystemTime.append(from, time(in)) : from;
    }
}
