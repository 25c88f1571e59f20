package io.capstan.sql.binder;

import io.capstan.sql.binder.compat.EarlierViews;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Composite;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.ShapePart;
import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.function.json.JsonAccess;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.Exprs;
import io.capstan.sql.type.CastContext;
import io.capstan.sql.type.Casts;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/// Binds array and row constructors, subscripts and field selections.
record CompositeBinder(ExpressionBinder binder) {
    /// Binds `ARRAY[...]`. A cast around it passes its type as `target`.
    Expression array(Expr.ArrayConstructor array, @Nullable SqlType target) {
        List<Operand> elements = new ArrayList<>();
        for (Expr element : array.elements()) {
            elements.add(
                    element instanceof Expr.ArrayConstructor inner
                            ? new Operand(array(inner, target), inner.position())
                            : binder.operand(element));
        }
        if (target != null) {
            SqlType type =
                    elements.stream().anyMatch(element -> element.type().isArray())
                            ? target
                            : target.element();
            return new Composite.NewArray(
                    elements.stream()
                            .map(element -> binder.coercions().explicit(element, type))
                            .toList(),
                    target);
        }
        if (elements.isEmpty()) {
            throw new SqlException(
                            SqlState.INDETERMINATE_DATATYPE, "cannot determine type of empty array")
                    .withHint(
                            "Explicitly cast to the desired type, for example ARRAY[]::integer[].")
                    .at(array.position());
        }
        SqlType type = binder.coercions().commonType("ARRAY", elements);
        return new Composite.NewArray(binder.coercions().implicit(elements, type), type.array());
    }

    Expression row(Expr.Row row) {
        return rowOf(
                new SelectListBinder(binder).expand(row.fields()), row.names(), binder.coercions());
    }

    static Expression rowOf(List<Operand> fields, Coercions coercions) {
        return rowOf(fields, List.of(), coercions);
    }

    private static Expression rowOf(List<Operand> fields, List<String> names, Coercions coercions) {
        List<Expression> values = fields.stream().map(coercions::textIfUnknown).toList();
        return new Composite.NewRow(
                values,
                SqlType.record(
                        IntStream.range(0, values.size())
                                .mapToObj(i ->
                                        new SqlType.Field(
                                                names.isEmpty() ? "f" + (i + 1) : names.get(i),
                                                values.get(i).type()))
                                .toList()));
    }

    Expression field(Expr.FieldAccess access) {
        String name = access.field();
        Optional<Expr.Star> table = binder.scope().asColumnsOfRelation(access.row());
        if (name != null && table.isPresent()) {
            return binder.column(
                            new Expr.ColumnRef(table.get().qualifier(), name, access.position()))
                    .value();
        }
        Operand row = binder.operand(access.row());
        if (name == null) {
            throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "row expansion via \"*\" is not supported here")
                    .at(row.position());
        }
        if (!row.type().is(SqlType.RECORD)) {
            Optional<Expression> call =
                    new FunctionBinder(binder).asAttribute(name, access.row(), row.type());
            if (call.isPresent()) return call.get();
            throw new SqlException(
                            SqlState.WRONG_OBJECT_TYPE,
                            "column notation ."
                                    + name
                                    + " applied to type "
                                    + row.type().displayName()
                                    + ", which is not a composite type")
                    .at(row.position());
        }
        for (NamedValue field : fieldsOf(row)) {
            if (field.name().equals(name)) {
                noteRead(row, field);
                return field.value();
            }
        }
        Optional<Expression> call =
                new FunctionBinder(binder).asAttribute(name, access.row(), row.type());
        if (call.isPresent()) return call.get();
        OptionalInt numbered = EarlierViews.numberedField(row.type(), name);
        if (numbered.isPresent()) return fieldsOf(row).get(numbered.getAsInt()).value();
        throw new SqlException(
                        SqlState.UNDEFINED_COLUMN,
                        row.type().userType() == null
                                ? "could not identify column \"" + name + "\" in record data type"
                                : "column \""
                                        + name
                                        + "\" not found in data type "
                                        + row.type().displayName())
                .at(row.position());
    }

    /// Binds `(row).*`.
    List<NamedValue> expand(Operand row) {
        List<NamedValue> fields = fieldsOf(row);
        Relation relation = binder.state().relationOf(row.type()).orElse(null);
        if (relation != null) {
            int last = binder.scope().namespace().lastKnownColumn(relation.oid());
            long known =
                    relation.columns().stream()
                            .filter(column -> column.number() > 0 && column.number() <= last)
                            .count();
            fields = fields.stream().limit(known).toList();
        }
        fields.forEach(field -> noteRead(row, field));
        return fields;
    }

    private void noteRead(Operand row, NamedValue field) {
        BindingState state = binder.state();
        state.noteRowTypeField(field.value());
        state.relationOf(row.type())
                .ifPresent(relation ->
                        state.noteField(relation, field.name(), binder.scope().namespace()));
    }

    static List<NamedValue> fieldsOf(Operand row) {
        if (!row.type().is(SqlType.RECORD)) {
            throw new SqlException(
                    SqlState.WRONG_OBJECT_TYPE,
                    "type " + row.type().displayName() + " is not composite");
        }
        List<NamedValue> fields = new ArrayList<>();
        for (SqlType.Field field : row.type().fields()) {
            Expression value =
                    row.value() instanceof Composite.NewRow known
                            ? known.operands().get(fields.size())
                            : new Composite.Field(row.value(), fields.size());
            fields.add(new NamedValue(field.name(), value, row.position()));
        }
        return fields;
    }

    /// Binds a chain such as `a[1][2:3]`, which addresses the dimensions of one array.
    Expression subscripts(Expr last) {
        List<Expr> steps = new ArrayList<>();
        Expr base = last;
        Operand container = null;
        boolean mayStartAnew = true;
        while (container == null) {
            steps.addFirst(base);
            base = Exprs.children(base).getFirst();
            if (!Exprs.isSubscript(base)) container = binder.operand(base);
            else if (mayStartAnew && Exprs.startsNewSubscripts(steps.getFirst())) {
                container = ifSubscriptable(binder.operand(base));
                mayStartAnew = false;
            }
        }
        if (container.type().is(SqlType.JSONB)) {
            return jsonPath(container, steps);
        }
        if (isHstore(container.type())) {
            return binder.coercions()
                    .operator(FunctionCatalog.builtIn("->"), container, hstoreKey(steps));
        }
        if (container.type().is(SqlType.NAME)
                && steps.size() == 1
                && last instanceof Expr.Subscript step) {
            return characterOfName(container, step);
        }
        if (ShapePart.exists(container.type())
                && steps.size() == 1
                && last instanceof Expr.Subscript step) {
            return new ShapePart(container.value(), subscript(step.index(), 0));
        }
        if (!container.type().hasElements()) {
            throw cannotSubscript(container.type()).at(container.position());
        }
        return subscripts(container.value(), steps);
    }

    /// Otherwise `(a[1])[2]` means `a[1][2]`, as it does in the views of earlier releases.
    private static @Nullable Operand ifSubscriptable(Operand value) {
        SqlType type = value.type();
        return type.hasElements()
                        || type.is(SqlType.JSONB)
                        || isHstore(type)
                        || type.is(SqlType.NAME)
                        || ShapePart.exists(type)
                ? value
                : null;
    }

    Expression subscripts(Expression array, List<Expr> steps) {
        List<Expression> lower = new ArrayList<>();
        List<Expression> upper = new ArrayList<>();
        for (Expr step : steps) {
            lower.add(
                    step instanceof Expr.Slice slice
                            ? subscript(slice.lower(), Integer.MIN_VALUE)
                            : new Constant(1L, SqlType.INT4));
            upper.add(
                    subscript(
                            step instanceof Expr.Slice slice
                                    ? slice.upper()
                                    : ((Expr.Subscript) step).index(),
                            Integer.MAX_VALUE));
        }
        return steps.stream().anyMatch(Expr.Slice.class::isInstance)
                ? new Composite.Slice(array, lower, upper)
                : new Composite.Element(array, upper);
    }

    /// A `name` is also an array of its characters, counted from 0.
    private Expression characterOfName(Operand name, Expr.Subscript step) {
        Coercions coercions = binder.coercions();
        Operand one = name.with(new Constant(1L, SqlType.INT4));
        Operand place =
                name.with(
                        coercions.operator(
                                FunctionCatalog.builtIn("+"),
                                name.with(subscript(step.index(), 0)),
                                one));
        return coercions.explicit(
                name.with(coercions.function("substr", name, place, one)), SqlType.CHAR);
    }

    Expression subscript(@Nullable Expr expr, long ifAbsent) {
        if (expr == null) {
            return new Constant(ifAbsent, SqlType.INT4);
        }
        Operand operand = binder.operand(expr);
        return binder.coercions()
                .convert(operand, SqlType.INT4, CastContext.ASSIGNMENT)
                .orElseThrow(() ->
                        new SqlException(
                                        SqlState.DATATYPE_MISMATCH,
                                        "array subscript must have type integer")
                                .at(operand.position()));
    }

    static boolean isHstore(SqlType type) {
        return type.kind() == TypeKind.HSTORE && !type.isArray();
    }

    Operand hstoreKey(List<Expr> steps) {
        if (steps.size() != 1 || !(steps.getFirst() instanceof Expr.Subscript step))
            throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED, "hstore allows only one subscript")
                    .at(steps.getFirst().position());
        Operand key = binder.operand(step.index());
        return key.with(binder.coercions().argumentOf("a subscript", key, SqlType.TEXT));
    }

    private Expression jsonPath(Operand container, List<Expr> steps) {
        Operand result = container;
        for (Expr step : steps) {
            if (!(step instanceof Expr.Subscript subscript)) {
                throw new SqlException(
                                SqlState.DATATYPE_MISMATCH,
                                "jsonb subscript does not support slices")
                        .at(Exprs.start(Exprs.children(step).getLast()));
            }
            result = result.with(jsonStep(result, binder.operand(subscript.index())));
        }
        return result.value();
    }

    /// A subscript is a step of a path: `1` and `'1'` both mean a key in an object and an index in
    /// an array. Table definitions store the result, so it uses only operators that all releases
    /// read alike; and `->` where that is the same, so that it matches an index on `j -> 'key'`.
    private Expression jsonStep(Operand document, Operand step) {
        Coercions coercions = binder.coercions();
        if (step.value() instanceof Constant(String key, SqlType type)
                && type.isUnknown()
                && JsonAccess.asIndex(key).isEmpty()) {
            return coercions.operator(FunctionCatalog.builtIn("->"), document, step);
        }
        requireJsonStep(step);
        var path =
                new Composite.NewArray(
                        List.of(coercions.explicit(step, SqlType.TEXT)), SqlType.TEXT.array());
        return coercions.operator(FunctionCatalog.builtIn("#>"), document, step.with(path));
    }

    static void requireJsonStep(Operand step) {
        if (!Casts.isImplicit(step.type(), SqlType.TEXT)
                && !Casts.isImplicit(step.type(), SqlType.INT4)) {
            throw SqlErrors.of(
                            SqlState.DATATYPE_MISMATCH,
                            "subscript type %s is not supported",
                            step.type().displayName())
                    .withHint("jsonb subscript must be coercible to either integer or text.")
                    .at(step.position());
        }
    }

    static SqlException cannotSubscript(SqlType type) {
        return SqlErrors.of(
                SqlState.DATATYPE_MISMATCH,
                "cannot subscript type %s because it does not support subscripting",
                type.displayName());
    }
}
