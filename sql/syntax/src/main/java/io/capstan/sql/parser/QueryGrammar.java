package io.capstan.sql.parser;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.With;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Whole queries: WITH, set operations and parentheses.
final class QueryGrammar {
    private QueryGrammar() {}

    /// Whether a word that can only begin a query comes next.
    static boolean atKeyword(Tokens in) {
        return in.at("select") || in.at("with") || in.at("table") || in.at("values", "(");
    }

    static Query query(Tokens in) {
        return in.nesting().below(NestingLimit.QUERY_LEVELS, () -> afterWith(in, with(in)));
    }

    static Query afterWith(Tokens in, @Nullable With with) {
        return complete(in, with, operand(in));
    }

    /// The rest of a query whose first operand stood in parentheses.
    static Query continueAfter(Tokens in, Query first) {
        return complete(in, null, first);
    }

    static @Nullable With with(Tokens in) {
        int position = in.position();
        if (!in.accept("with")) {
            return null;
        }
        boolean recursive = in.following().isName() && in.accept("recursive");
        return new With(
                recursive,
                recursive
                        ? RecursionGrammar.inOrderOfUse(in, QueryGrammar::commonTable)
                        : in.list(QueryGrammar::commonTable),
                position);
    }

    private static With.CommonTable commonTable(Tokens in) {
        // Each table can read the one before it, so their plans nest.
        in.nesting().addParent();
        int position = in.position();
        String name = NameGrammar.name(in);
        List<String> columns = NameGrammar.optionalColumns(in);
        in.expect("as");
        Boolean materialized = null;
        if (in.atAny("not", "materialized")) {
            materialized = !in.accept("not");
            in.expect("materialized");
        }
        Statement statement = in.parenthesized(DmlGrammar::queryOrDml);
        return new With.CommonTable(
                name,
                columns,
                materialized,
                statement,
                RecursionGrammar.search(in),
                RecursionGrammar.cycle(in),
                position);
    }

    private static Query complete(Tokens in, @Nullable With with, Query first) {
        Query query = intersections(in, first);
        while (in.at("union") || in.at("except")) {
            query = setOperation(in, query, () -> intersections(in, operand(in)));
        }
        return QueryClauses.read(in).applyTo(query, with);
    }

    private static Query intersections(Tokens in, Query first) {
        Query query = first;
        while (in.at("intersect")) {
            query = setOperation(in, query, () -> operand(in));
        }
        return query;
    }

    private static Query setOperation(Tokens in, Query left, Supplier<Query> right) {
        in.nesting().addParent();
        Query.SetOperator operator = in.expectConstant(Query.SetOperator.class);
        boolean all = !in.accept("distinct") && in.accept("all");
        return Query.of(
                new Query.SetOperation(
                        operator, all, left, in.nesting().below(NestingLimit.QUERY_LEVELS, right)));
    }

    private static Query operand(Tokens in) {
        if (in.at("(")) {
            return in.parenthesized(QueryGrammar::query);
        }
        if (in.accept("values")) {
            return Query.of(
                    new Query.Values(
                            in.list(_ -> in.parenthesized(ExpressionGrammar::expressions))));
        }
        if (in.accept("table")) {
            QualifiedName table = NameGrammar.table(in);
            return Query.from(table, List.of(new Expr.Star(List.of(), SqlException.NO_POSITION)));
        }
        return Query.of(SelectGrammar.select(in));
    }
}
