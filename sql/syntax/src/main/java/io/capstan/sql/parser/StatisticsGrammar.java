package io.capstan.sql.parser;

import io.capstan.sql.syntax.ObjectName;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.SourceExpr;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.TuningDdl;
import java.util.List;

/// CREATE STATISTICS and ALTER STATISTICS.
final class StatisticsGrammar {
    private StatisticsGrammar() {}

    static Statement create(Tokens in) {
        in.expect("statistics");
        boolean ifNotExists = ObjectGrammar.ifNotExists(in);
        QualifiedName name = NameGrammar.qualified(in);
        List<String> kinds = NameGrammar.optionalColumns(in);
        in.expect("on");
        List<SourceExpr> keys = in.list(SortGrammar::columnOrExpression);
        if (!in.at("from")) throw in.syntaxError();
        return new TuningDdl.CreateStatistics(
                name, ifNotExists, kinds, keys, FromGrammar.after(in, "from"));
    }

    static Statement alter(Tokens in, ObjectName name) {
        in.expect("set", "statistics");
        boolean negative = in.accept("-");
        long target = Long.parseLong(in.nextIf(in.at(Token.Kind.INTEGER)).value());
        return new TuningDdl.SetStatisticsTarget(name, negative ? -target : target);
    }
}
