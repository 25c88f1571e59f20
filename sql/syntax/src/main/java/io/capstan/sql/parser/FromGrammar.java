package io.capstan.sql.parser;

import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.FromItem;
import io.capstan.sql.syntax.FromItem.Alias;
import io.capstan.sql.syntax.FromItem.Join;
import io.capstan.sql.syntax.FromItem.JoinKind;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.TypeDdl;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Tables, subqueries, functions and joins in FROM.
final class FromGrammar {
    /// What parentheses in FROM contain. Their first tokens do not tell: `((SELECT 1) a JOIN ...)`.
    private sealed interface Content {}

    private record QueryContent(Query query) implements Content {}

    private record JoinContent(Join join) implements Content {}

    private FromGrammar() {}

    /// The list of an optional FROM or USING clause.
    static List<FromItem> after(Tokens in, String keyword) {
        return in.accept(keyword) ? in.list(FromGrammar::listItem) : List.of();
    }

    static FromItem listItem(Tokens in) {
        // The planner joins the items of the list, so they count as a chain.
        in.nesting().addParent();
        return item(in);
    }

    private static FromItem item(Tokens in) {
        return in.nesting().below(1, () -> joins(in, operand(in)));
    }

    private static FromItem joins(Tokens in, FromItem first) {
        FromItem item = first;
        while (atJoin(in)) {
            in.nesting().addParent();
            item = join(in, item);
        }
        return item;
    }

    private static boolean atJoin(Tokens in) {
        return in.atAny("join", "inner", "left", "right", "full", "cross", "natural");
    }

    private static Join join(Tokens in, FromItem left) {
        if (in.acceptPhrase("cross", "join")) {
            return new Join(JoinKind.INNER, left, operand(in), false, null, List.of(), null, null);
        }
        boolean natural = in.accept("natural");
        JoinKind kind = in.at("join") ? JoinKind.INNER : in.expectConstant(JoinKind.class);
        if (kind != JoinKind.INNER) {
            in.accept("outer");
        }
        in.expect("join");
        if (natural) {
            return new Join(kind, left, operand(in), true, null, List.of(), null, null);
        }
        FromItem right = item(in);
        if (in.accept("on")) {
            return new Join(
                    kind,
                    left,
                    right,
                    false,
                    ExpressionGrammar.expression(in),
                    List.of(),
                    null,
                    null);
        }
        in.expect("using");
        List<String> columns = NameGrammar.columns(in);
        String usingAlias =
                !SystemTimeGrammar.isAt(in) && in.accept("as") ? NameGrammar.name(in) : null;
        return new Join(kind, left, right, false, null, columns, usingAlias, null);
    }

    static FromItem operand(Tokens in) {
        boolean lateral = in.accept("lateral");
        int position = in.position();
        if (in.at("(")) {
            return lateral
                    ? subquery(in, in.parenthesized(QueryGrammar::query), true, position)
                    : withAlias(in, parenthesized(in), position);
        }
        if (in.accept("rows", "from")) {
            List<FromItem.Function> parts = in.parenthesizedList(FromGrammar::partOfRowsFrom);
            return new FromItem.Function(
                    parts.getFirst().call(),
                    in.accept("with", "ordinality"),
                    alias(in, NameGrammar::name),
                    List.of(),
                    parts);
        }
        if (!lateral && in.at("only")) {
            return table(in, NameGrammar.table(in));
        }
        Expr call = CallGrammar.optionalUnqualifiedCall(in);
        if (call != null) {
            return function(in, call);
        }
        QualifiedName name = NameGrammar.qualified(in);
        if (name.schema() != null && in.at("(")) {
            return function(in, CallGrammar.call(in, name));
        }
        if (lateral) {
            throw in.syntaxError();
        }
        in.accept("*");
        return table(in, name);
    }

    private static Content parenthesized(Tokens in) {
        return in.nesting().below(1, () -> in.parenthesized(FromGrammar::content));
    }

    private static Content content(Tokens in) {
        if (QueryGrammar.atKeyword(in)) {
            return new QueryContent(QueryGrammar.query(in));
        }
        if (!in.at("(")) {
            return joinAfter(in, operand(in));
        }
        int position = in.position();
        Content inner = parenthesized(in);
        if (inner instanceof QueryContent(Query first) && !atAlias(in) && !atJoin(in)) {
            return new QueryContent(QueryGrammar.continueAfter(in, first));
        }
        return joinAfter(in, withAlias(in, inner, position));
    }

    private static Content joinAfter(Tokens in, FromItem first) {
        if (joins(in, first) instanceof Join join && join.alias() == null) {
            return new JoinContent(join);
        }
        throw in.syntaxError();
    }

    private static FromItem withAlias(Tokens in, Content content, int position) {
        return switch (content) {
            case QueryContent(Query query) -> subquery(in, query, false, position);
            case JoinContent(Join join) ->
                    new Join(
                            join.kind(),
                            join.left(),
                            join.right(),
                            join.natural(),
                            join.on(),
                            join.using(),
                            join.usingAlias(),
                            alias(in, NameGrammar::name));
        };
    }

    private static FromItem subquery(Tokens in, Query query, boolean lateral, int position) {
        Alias alias = alias(in, NameGrammar::name);
        if (alias == null) {
            String kind = query.body() instanceof Query.Values ? "VALUES" : "subquery";
            throw Tokens.error(kind + " in FROM must have an alias", position)
                    .withHint("Add a name after the closing parenthesis.");
        }
        return new FromItem.Subquery(query, lateral, alias);
    }

    private static FromItem table(Tokens in, QualifiedName name) {
        if (name.schema() == null) in.tablesRead().add(name.name());
        Alias alias = alias(in, NameGrammar::name);
        return new FromItem.Table(name, alias, in.accept("tablesample") ? sample(in) : null);
    }

    private static FromItem.Sample sample(Tokens in) {
        QualifiedName method = NameGrammar.qualified(in);
        List<Expr> arguments = in.parenthesizedList(ExpressionGrammar::expression);
        return new FromItem.Sample(
                method,
                arguments,
                in.accept("repeatable") ? in.parenthesized(ExpressionGrammar::expression) : null);
    }

    private static FromItem.Function partOfRowsFrom(Tokens in) {
        Expr call = CallGrammar.optionalUnqualifiedCall(in);
        if (call == null) call = CallGrammar.call(in, NameGrammar.qualified(in));
        return new FromItem.Function(
                call,
                false,
                null,
                in.accept("as")
                        ? in.parenthesizedList(
                                _ -> UserTypeGrammar.attribute(in, NameGrammar.name(in)))
                        : List.of());
    }

    private static FromItem function(Tokens in, Expr call) {
        boolean withOrdinality = in.accept("with", "ordinality");
        if (in.at("as", "(")) {
            in.next();
            return new FromItem.Function(
                    call,
                    withOrdinality,
                    null,
                    in.parenthesizedList(_ -> UserTypeGrammar.attribute(in, NameGrammar.name(in))));
        }
        List<String> names = new ArrayList<>();
        List<TypeDdl.Attribute> definitions = new ArrayList<>();
        Alias alias =
                alias(
                        in,
                        _ -> {
                            names.add(NameGrammar.name(in));
                            if (names.size() == 1 ? !in.atAny(",", ")") : !definitions.isEmpty())
                                definitions.add(UserTypeGrammar.attribute(in, names.getLast()));
                            return names.getLast();
                        });
        return new FromItem.Function(call, withOrdinality, alias, List.copyOf(definitions));
    }

    private static boolean atAlias(Tokens in) {
        if (SystemTimeGrammar.isAt(in)) return false;
        return in.at("as") || in.current().isName();
    }

    private static @Nullable Alias alias(Tokens in, Function<Tokens, String> column) {
        if (!atAlias(in)) {
            return null;
        }
        in.accept("as");
        return new Alias(NameGrammar.name(in), in.optionalList(column));
    }
}
