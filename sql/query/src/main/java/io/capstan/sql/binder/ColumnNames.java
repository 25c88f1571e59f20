package io.capstan.sql.binder;

import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.TypeName;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The name that an output column gets without AS: that of a column or function in it, otherwise
/// that of its type or construct.
public final class ColumnNames {
    public static final String UNNAMED = "?column?";

    private ColumnNames() {}

    public static String of(Expr expr) {
        String name = ownName(expr);
        return name != null ? name : fallback(expr);
    }

    private static @Nullable String ownName(Expr expr) {
        return switch (expr) {
            case Expr.ColumnRef column -> column.name();
            case Expr.Star star when !star.qualifier().isEmpty() -> star.qualifier().getLast();
            case Expr.FieldAccess access -> access.field();
            case Expr.FunctionCall call when call.name().name().equals("xml_is_document") -> null;
            case Expr.FunctionCall call -> call.name().name();
            case Expr.Conditional conditional -> conditional.kind().name().toLowerCase(Locale.ROOT);
            case Expr.SessionValue value -> value.kind().name().toLowerCase(Locale.ROOT);
            case Expr.ArrayConstructor _, Expr.ArraySubquery _ -> "array";
            case Expr.Row _ -> "row";
            case Expr.Grouping _ -> "grouping";
            case Expr.Exists _ -> "exists";
            case Expr.ScalarSubquery subquery -> firstColumn(subquery.query());
            case Expr.Case choice ->
                    choice.otherwise() == null ? null : ownName(choice.otherwise());
            case Expr.Cast _, Expr.Collate _, Expr.Subscript _, Expr.Slice _ ->
                    ownName(Exprs.children(expr).getFirst());
            default -> null;
        };
    }

    private static String fallback(Expr expr) {
        return switch (expr) {
            case Expr.Cast(Expr.StringLiteral bits, TypeName type, int _)
                    when type.name().name().equals("bit") && type.position() == bits.position() ->
                    UNNAMED;
            case Expr.Cast cast -> cast.type().name().name();
            case Expr.Case _ -> "case";
            case Expr.Collate _, Expr.Subscript _, Expr.Slice _ ->
                    fallback(Exprs.children(expr).getFirst());
            default -> UNNAMED;
        };
    }

    private static String firstColumn(Query query) {
        return switch (query.body()) {
            case Query.Select select ->
                    select.items().stream()
                            .findFirst()
                            .map(item -> item.alias() != null ? item.alias() : of(item.expr()))
                            .orElse(UNNAMED);
            case Query.Values _ -> "column1";
            case Query.SetOperation operation -> firstColumn(operation.left());
        };
    }
}
