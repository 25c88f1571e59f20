package io.capstan.sql.parser;

import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.With;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// SEARCH and CYCLE, which follow a recursive query of WITH.
final class RecursionGrammar {
    private RecursionGrammar() {}

    static With.@Nullable Search search(Tokens in) {
        int position = in.position();
        if (!in.accept("search")) return null;
        boolean depthFirst = in.expectAny("depth", "breadth").equals("depth");
        in.expect("first", "by");
        List<String> columns = in.list(NameGrammar::name);
        in.expect("set");
        return new With.Search(depthFirst, columns, NameGrammar.name(in), position);
    }

    static With.@Nullable Cycle cycle(Tokens in) {
        int position = in.position();
        if (!in.accept("cycle")) return null;
        List<String> columns = in.list(NameGrammar::name);
        in.expect("set");
        String mark = NameGrammar.name(in);
        Expr found = new Expr.BooleanLiteral(true, position);
        Expr otherwise = new Expr.BooleanLiteral(false, position);
        if (in.accept("to")) {
            found = ExpressionGrammar.expression(in);
            in.expect("default");
            otherwise = ExpressionGrammar.expression(in);
        }
        in.expect("using");
        return new With.Cycle(columns, mark, found, otherwise, NameGrammar.name(in), position);
    }
}
