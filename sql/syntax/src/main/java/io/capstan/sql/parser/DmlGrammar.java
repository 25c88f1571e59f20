package io.capstan.sql.parser;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.CurrentOf;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import io.capstan.sql.syntax.FromItem;
import io.capstan.sql.syntax.IndexElement;
import io.capstan.sql.syntax.Name;
import io.capstan.sql.syntax.QualifiedName;
import io.capstan.sql.syntax.Query;
import io.capstan.sql.syntax.SelectItem;
import io.capstan.sql.syntax.Statement;
import io.capstan.sql.syntax.With;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// INSERT, UPDATE and DELETE.
final class DmlGrammar {
    private DmlGrammar() {}

    static Statement queryOrDml(Tokens in) {
        return in.nesting()
                .below(NestingLimit.QUERY_LEVELS, () -> afterWith(in, QueryGrammar.with(in)));
    }

    private static Statement afterWith(Tokens in, @Nullable With with) {
        return switch (in.syntax()) {
            case "insert" -> insert(in, with);
            case "update" -> update(in, with);
            case "delete" -> delete(in, with);
            case "merge" -> MergeGrammar.merge(in, with);
            default -> QueryGrammar.afterWith(in, with);
        };
    }

    private static Dml insert(Tokens in, @Nullable With with) {
        in.expect("insert", "into");
        var table =
                new FromItem.Table(NameGrammar.qualified(in), in.accept("as") ? alias(in) : null);
        if (in.acceptPhrase("default", "values")) {
            return new Dml.Insert(
                    with,
                    table,
                    List.of(),
                    Dml.Overriding.NONE,
                    null,
                    onConflict(in),
                    returning(in));
        }
        List<Name> columns = List.of();
        if (in.accept("(")) {
            if (QueryGrammar.atKeyword(in) || in.at("(")) {
                Query first = QueryGrammar.query(in);
                in.expect(")");
                return new Dml.Insert(
                        with,
                        table,
                        columns,
                        Dml.Overriding.NONE,
                        QueryGrammar.continueAfter(in, first),
                        onConflict(in),
                        returning(in));
            }
            columns = in.list(DmlGrammar::targetColumn);
            in.expect(")");
        }
        return new Dml.Insert(
                with,
                table,
                columns,
                overriding(in),
                QueryGrammar.query(in),
                onConflict(in),
                returning(in));
    }

    static Dml.Overriding overriding(Tokens in) {
        if (!in.accept("overriding")) {
            return Dml.Overriding.NONE;
        }
        boolean system = in.expectAny("system", "user").equals("system");
        in.expect("value");
        return system ? Dml.Overriding.SYSTEM_VALUE : Dml.Overriding.USER_VALUE;
    }

    private static Dml.@Nullable OnConflict onConflict(Tokens in) {
        int position = in.position();
        if (!in.acceptPhrase("on", "conflict")) {
            return null;
        }
        List<IndexElement> target = in.optionalList(SortGrammar::indexElement);
        for (IndexElement element : target)
            if (element.descending() || element.nullsFirst())
                throw new SqlException(
                                SqlState.INVALID_COLUMN_REFERENCE,
                                (element.descending() ? "ASC/DESC" : "NULLS FIRST/LAST")
                                        + " is not allowed in ON CONFLICT clause")
                        .at(position);
        Expr targetWhere = target.isEmpty() ? null : ExpressionGrammar.after(in, "where");
        String constraint =
                target.isEmpty() && in.acceptPhrase("on", "constraint")
                        ? NameGrammar.name(in)
                        : null;
        in.expect("do");
        if (in.accept("nothing")) {
            return new Dml.OnConflict(target, targetWhere, constraint, List.of(), null, position);
        }
        in.expect("update");
        return new Dml.OnConflict(
                target,
                targetWhere,
                constraint,
                assignments(in),
                ExpressionGrammar.after(in, "where"),
                position);
    }

    private static Dml update(Tokens in, @Nullable With with) {
        in.expect("update");
        return new Dml.Update(
                with,
                target(in),
                assignments(in),
                FromGrammar.after(in, "from"),
                where(in),
                returning(in));
    }

    private static Dml delete(Tokens in, @Nullable With with) {
        in.expect("delete", "from");
        return new Dml.Delete(
                with, target(in), FromGrammar.after(in, "using"), where(in), returning(in));
    }

    static FromItem.Table target(Tokens in) {
        QualifiedName name = NameGrammar.table(in);
        boolean hasAlias = in.accept("as") || (in.current().isName() && !in.at("set"));
        return new FromItem.Table(name, hasAlias ? alias(in) : null);
    }

    private static FromItem.Alias alias(Tokens in) {
        return new FromItem.Alias(NameGrammar.name(in), List.of());
    }

    static List<Dml.Assignment> assignments(Tokens in) {
        in.expect("set");
        List<Dml.Assignment> assignments = new ArrayList<>();
        in.list(DmlGrammar::assignment).forEach(assignments::addAll);
        return List.copyOf(assignments);
    }

    private static List<Dml.Assignment> assignment(Tokens in) {

        boolean several = in.at("(");
        List<Name> columns =
                several
                        ? in.parenthesizedList(DmlGrammar::targetColumn)
                        : List.of(targetColumn(in));
        in.expect("=");
        Expr value = ExpressionGrammar.expression(in);
        if (!several || value instanceof Expr.ScalarSubquery) {
            return List.of(new Dml.Assignment(columns, value));
        }
        if (!(value instanceof Expr.Row row))
            throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "source for a multiple-column UPDATE item must be a sub-SELECT or ROW() expression")
                    .at(Exprs.start(value));
        if (row.fields().stream().anyMatch(Exprs::isStar)) {
            // Only the binder knows how many values a star stands for.
            List<SelectItem> items =
                    row.fields().stream()
                            .map(field -> new SelectItem(field, null, field.position()))
                            .toList();
            var select =
                    new Query.Select(
                            false, List.of(), items, List.of(), null, List.of(), null, List.of());
            return List.of(
                    new Dml.Assignment(
                            columns, new Expr.ScalarSubquery(Query.of(select), row.position())));
        }
        if (row.fields().size() != columns.size()) {
            throw Tokens.error("number of columns does not match number of values", row.position());
        }
        return IntStream.range(0, columns.size())
                .mapToObj(i -> new Dml.Assignment(List.of(columns.get(i)), row.fields().get(i)))
                .toList();
    }

    static Name targetColumn(Tokens in) {
        int position = in.position();
        String name = NameGrammar.name(in);
        return new Name(name, position, TargetPathGrammar.steps(in));
    }

    private static @Nullable Expr where(Tokens in) {
        if (!in.accept("where")) {
            return null;
        }
        if (in.accept("current", "of")) {
            int position = in.position();
            return CurrentOf.condition(new Expr.StringLiteral(NameGrammar.name(in), position));
        }
        return ExpressionGrammar.expression(in);
    }

    private static List<SelectItem> returning(Tokens in) {
        return in.accept("returning") ? in.list(SelectGrammar::item) : List.of();
    }
}
