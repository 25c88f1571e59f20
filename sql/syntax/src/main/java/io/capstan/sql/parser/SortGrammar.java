package io.capstan.sql.parser;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.IndexElement;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.SortKey;
import io.capstan.sql.syntax.SourceExpr;
import java.util.List;

/// The keys of ORDER BY and of indexes.
final class SortGrammar {
    private SortGrammar() {}

    static List<SortKey> orderBy(Tokens in) {
        return in.acceptPhrase("order", "by") ? in.list(SortGrammar::sortKey) : List.of();
    }

    static SourceExpr columnOrExpression(Tokens in) {
        return in.at("(")
                ? in.parenthesized(ExpressionGrammar::withText)
                : ExpressionGrammar.withText(in, SortGrammar::columnOrCall);
    }

    static IndexElement indexElement(Tokens in) {
        SourceExpr key = columnOrExpression(in);
        QualifiedName collation = in.accept("collate") ? NameGrammar.qualified(in) : null;
        QualifiedName operatorClass =
                in.current().isName() && !atNullsOrder(in) ? NameGrammar.qualified(in) : null;
        // They size the signatures of GiST, which an inverted index does not have.
        if (operatorClass != null && in.at("(")) {
            if (!in.following().value().equals("siglen"))
                throw in.unsupported("an operator class with parameters");
            var _ = OptionGrammar.assignments(in);
        }
        boolean descending = descending(in);
        return new IndexElement(
                key, collation, operatorClass, descending, nullsFirst(in, descending));
    }

    private static SortKey sortKey(Tokens in) {
        Expr expr = ExpressionGrammar.expression(in);
        String operator = in.accept("using") ? orderingOperator(in) : descending(in) ? ">" : "<";
        boolean descending = operator.contains(">");
        return new SortKey(expr, descending, nullsFirst(in, descending), operator.startsWith("~"));
    }

    private static String orderingOperator(Tokens in) {
        boolean qualified = in.acceptPhrase("operator", "(");
        if (qualified && in.accept("pg_catalog")) in.expect(".");
        Token operator = in.nextIf(in.current().value().matches("[-+*/<>=~!@#%^&|`?]+"));
        if (qualified) in.expect(")");
        if (operator.value().matches("[<>]|~[<>]~")) return operator.value();
        throw SqlErrors.of(
                        SqlState.WRONG_OBJECT_TYPE,
                        "operator %s is not a valid ordering operator",
                        operator.value())
                .withHint(
                        "Ordering operators must be \"<\" or \">\" members of btree operator families.")
                .at(operator.position());
    }

    private static Expr columnOrCall(Tokens in) {
        Expr call = CallGrammar.optionalUnqualifiedCall(in);
        if (call != null) {
            return call;
        }
        if (atNullsOrder(in)) {
            throw in.syntaxError();
        }
        QualifiedName name = NameGrammar.qualified(in);
        return name.schema() == null
                ? new Expr.ColumnRef(List.of(), name.name(), name.position())
                : CallGrammar.call(in, name);
    }

    private static boolean descending(Tokens in) {
        return !in.accept("asc") && in.accept("desc");
    }

    private static boolean nullsFirst(Tokens in, boolean descending) {
        return in.accept("nulls", "first") || (!in.accept("nulls", "last") && descending);
    }

    /// Whether NULLS begins a clause here, and so cannot be a name.
    static boolean atNullsOrder(Tokens in) {
        return in.at("nulls", "first") || in.at("nulls", "last");
    }
}
