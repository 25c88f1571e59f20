package io.capstan.sql.binder;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Composite;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.ElementAssignment;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.FieldAssignment;
import io.capstan.sql.expression.JsonAssignment;
import io.capstan.sql.expression.SliceAssignment;
import io.capstan.sql.relation.Column;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Name;
import io.capstan.sql.type.CastContext;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;

/// Binds an assignment to a part of a column, such as `SET address.lines[2] = 'x'`. The result is
/// the whole new value of the column.
///
/// @param column its path has the steps to the part
record PartAssignmentBinder(ExpressionBinder binder, Name column, Operand value) {
    /// The result has the base type, so that a domain is checked only after all assignments to the
    /// column; see [#checked].
    Expression bind(Expression old) {
        if (Constant.DEFAULT.equals(value.value())) {
            String part =
                    column.path().getFirst() instanceof Expr.FieldAccess
                            ? "a subfield"
                            : "an array element";
            throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED, "cannot set " + part + " to DEFAULT")
                    .at(value.position());
        }
        return into(old, column.value(), column.path());
    }

    static Expression checked(Coercions coercions, Expression assigned, SqlType type) {
        return coercions.assign(
                new Operand(assigned, SqlException.NO_POSITION), new Column("", type, 0));
    }

    private Expression into(Expression old, String name, List<Expr> steps) {
        binder.state().descend(1);
        var repeated = new RepeatedOperands(binder.state());
        Expression whole =
                repeated.share(
                                new Operand(
                                        checked(binder.coercions(), old, old.type().base()),
                                        column.position()))
                        .value();
        Expression assigned =
                steps.getFirst() instanceof Expr.FieldAccess access
                        ? field(whole, name, access, steps.subList(1, steps.size()))
                        : whole.type().is(SqlType.JSONB)
                                ? json(whole, name, steps)
                                : CompositeBinder.isHstore(whole.type())
                                        ? pair(whole, steps)
                                        : subscripts(whole, name, steps);
        binder.state().ascend(1);
        return repeated.around(assigned);
    }

    private Expression field(
            Expression row, String name, Expr.FieldAccess access, List<Expr> rest) {
        String field = access.field();
        if (field == null)
            throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "row expansion via \"*\" is not supported here")
                    .at(column.position());
        String problem =
                SqlErrors.format(
                        "cannot assign to field \"%s\" of column \"%s\" because ", field, name);
        if (!row.type().is(SqlType.RECORD))
            throw new SqlException(
                            SqlState.DATATYPE_MISMATCH,
                            problem
                                    + "its type "
                                    + row.type().displayName()
                                    + " is not a composite type")
                    .at(column.position());
        int index = row.type().fields().stream().map(SqlType.Field::name).toList().indexOf(field);
        if (index < 0)
            throw new SqlException(
                            SqlState.UNDEFINED_COLUMN,
                            problem
                                    + "there is no such column in data type "
                                    + row.type().displayName())
                    .at(column.position());
        return new FieldAssignment(
                row,
                index,
                part(
                        new Composite.Field(row, index),
                        field,
                        rest,
                        "subfield \"%s\" is of type %s"));
    }

    private Expression subscripts(Expression array, String name, List<Expr> steps) {
        if (!array.type().isArray())
            throw CompositeBinder.cannotSubscript(array.type()).at(column.position());
        List<Expr> own =
                steps.stream().takeWhile(step -> !(step instanceof Expr.FieldAccess)).toList();
        Expression addressed = new CompositeBinder(binder).subscripts(array, own);
        Expression part =
                part(
                        addressed,
                        name,
                        steps.subList(own.size(), steps.size()),
                        "subscripted assignment to \"%s\" requires type %s");
        return addressed instanceof Composite.Slice slice
                ? new SliceAssignment(slice, part)
                : new ElementAssignment(array, ((Composite.Element) addressed).subscripts(), part);
    }

    private Expression pair(Expression hstore, List<Expr> steps) {
        Expression text = checked(binder.coercions(), value.value(), SqlType.TEXT);
        return binder.coercions()
                .function(
                        "hstore_assign",
                        value.with(hstore),
                        new CompositeBinder(binder).hstoreKey(steps),
                        value.with(text));
    }

    private Expression json(Expression document, String name, List<Expr> steps) {
        List<Expression> path = new ArrayList<>();
        for (Expr step : steps) {
            if (!(step instanceof Expr.Subscript subscript))
                throw new SqlException(
                                SqlState.DATATYPE_MISMATCH,
                                "jsonb subscript does not support "
                                        + (step instanceof Expr.Slice ? "slices" : "fields"))
                        .at(column.position());
            Operand key = binder.operand(subscript.index());
            CompositeBinder.requireJsonStep(key);
            path.add(
                    key.type().isInteger()
                            ? key.value()
                            : binder.coercions().implicit(key, SqlType.TEXT));
        }
        return new JsonAssignment(
                document,
                path,
                part(
                        document,
                        name,
                        List.of(),
                        "subscripted assignment to \"%s\" requires type %s"));
    }

    private Expression part(Expression old, String name, List<Expr> rest, String expectation) {
        if (!rest.isEmpty()) return checked(binder.coercions(), into(old, name, rest), old.type());
        return binder.coercions()
                .convert(value, old.type(), CastContext.ASSIGNMENT)
                .orElseThrow(() ->
                        SqlErrors.of(
                                        SqlState.DATATYPE_MISMATCH,
                                        expectation + " but expression is of type %s",
                                        name,
                                        old.type().displayName(),
                                        value.type().displayName())
                                .withHint("You will need to rewrite or cast the expression.")
                                .at(column.position()));
    }
}
