package io.capstan.cql.statement;

import static io.capstan.cql.error.CqlException.check;
import static io.capstan.cql.error.CqlException.invalid;

import io.capstan.core.Bytes;
import io.capstan.cql.schema.Column;
import io.capstan.cql.syntax.Expression;
import io.capstan.cql.syntax.Operator;
import io.capstan.cql.syntax.Relation;
import io.capstan.cql.term.Scope;
import io.capstan.cql.term.Term;
import io.capstan.cql.term.TermCompiler;
import io.capstan.cql.type.CqlType;
import io.capstan.cql.type.Elements;
import io.capstan.cql.type.OrderedBytes;
import io.capstan.cql.type.Scalar;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// One comparison after `IF`. `subject` reads the column, or its element or field; with `isList`,
/// the one operand is the list of the choices of `IN`.
record ColumnCondition(
        Column column, Term subject, Operator operator, List<Term> operands, boolean isList) {
    static ColumnCondition compile(Relation relation, TermCompiler compiler) {
        Column column = ColumnChange.columnOf(relation.left(), compiler.table());
        check(!column.isKey(), "PRIMARY KEY column '{}' cannot have IF conditions", column);
        check(column.type() != Scalar.COUNTER, "Conditions on counters are not supported");
        Term subject =
                relation.left() instanceof Expression.Element element
                        ? element(column, element.key(), compiler)
                        : relation.left() instanceof Expression.Field field
                                ? field(column, field, compiler)
                                : compiler.column(column);
        String name =
                relation.left() instanceof Expression.Element
                        ? "value(" + column + ")"
                        : relation.left().toString();
        CqlType type = subject.type();
        Operator operator = relation.operator();
        if (operator.isSlice() && type.hasDuration())
            throw type == Scalar.DURATION
                    ? invalid("Slice conditions ( {} ) are not supported on durations", operator)
                    : invalid("Slice conditions are not supported on {}", type.durationKind());
        if (operator.isContains()) {
            boolean key = operator == Operator.CONTAINS_KEY;
            check(
                    key ? type instanceof CqlType.MapType : type.isCollection(),
                    "Cannot use {} on non-{} column {}",
                    operator,
                    key ? "map" : "collection",
                    column);
            return new ColumnCondition(
                    column,
                    subject,
                    operator,
                    List.of(
                            compiler.compile(
                                    relation.right(),
                                    (key ? "key(" : "value(") + column + ")",
                                    key ? type.partAt(0) : type.parts().getLast())),
                    false);
        }
        if (operator != Operator.IN)
            return new ColumnCondition(
                    column,
                    subject,
                    operator,
                    List.of(compiler.compile(relation.right(), name, type)),
                    false);
        if (relation.right() instanceof Expression.TupleLiteral(List<Expression> choices)) {
            return new ColumnCondition(
                    column,
                    subject,
                    operator,
                    choices.stream().map(choice -> compiler.compile(choice, name, type)).toList(),
                    false);
        }
        return new ColumnCondition(
                column,
                subject,
                operator,
                List.of(
                        compiler.compile(
                                relation.right(),
                                "in(" + name + ")",
                                new CqlType.ListType(type, true))),
                true);
    }

    private static Term field(Column column, Expression.Field field, TermCompiler compiler) {
        check(
                column.type() instanceof CqlType.UserType type
                        && type.names().contains(field.name()),
                "Unknown field {} for column {}",
                field.name(),
                column);
        return compiler.select(field);
    }

    private static Term element(Column column, Expression key, TermCompiler compiler) {
        CqlType type = column.type();
        check(
                type.isCollection(),
                "Invalid element access syntax for non-collection column {}",
                column);
        check(
                !(type instanceof CqlType.SetType),
                "Invalid element access syntax for set column {}",
                column);
        Term whole = compiler.column(column);
        Term which = ColumnChange.key(column, key, compiler);
        return new Term.Computed(
                type.parts().getLast(),
                scope -> {
                    Bytes wanted = which.evaluate(scope);
                    if (wanted == null || (wanted.isEmpty() && type instanceof CqlType.ListType))
                        throw invalid(
                                "Invalid null value for {} element access", Elements.kind(type));
                    if (type instanceof CqlType.MapType)
                        return Elements.lookUp(type, whole.evaluate(scope), wanted);
                    check(wanted.intAt(0) >= 0, "Invalid negative list index {}", wanted.intAt(0));
                    List<Bytes> elements = Elements.of(type, whole.evaluate(scope));
                    return wanted.intAt(0) < elements.size() ? elements.get(wanted.intAt(0)) : null;
                });
    }

    /// For the scope's row.
    boolean holds(Scope scope) {
        Bytes actual = subject.evaluate(scope);
        var choices = new ArrayList<@Nullable Bytes>();
        for (Term operand : operands) {
            if (operand.isUnset(scope)) {
                check(operator == Operator.IN && !isList, "Invalid 'unset' value in condition");
                continue;
            }
            Bytes value = operand.evaluate(scope);
            if (!isList) choices.add(value);
            else if (value != null) choices.addAll(Elements.split(operand.type(), value));
            else throw invalid("Invalid null list in IN condition");
        }
        for (Bytes choice : choices) if (matches(actual, choice)) return true;
        return false;
    }

    private boolean matches(@Nullable Bytes actual, @Nullable Bytes wanted) {
        CqlType type = subject.type();
        if (wanted == null) {
            check(
                    !operator.isSlice() && !operator.isContains(),
                    "Invalid comparison with null for operator \"{}\"",
                    operator);
            return operator.accepts(actual == null ? 0 : 1);
        }
        if (operator == Operator.CONTAINS) return Elements.contains(type, actual, wanted);
        if (operator == Operator.CONTAINS_KEY) return Elements.lookUp(type, actual, wanted) != null;
        if (type.isMultiCell() && type.isCollection() && wanted.intAt(0) == 0) {
            check(
                    !operator.isSlice(),
                    "Invalid comparison with an empty {} for operator \"{}\"",
                    Elements.kind(type),
                    operator);
            return matches(actual, null);
        }
        return actual == null
                ? operator == Operator.NEQ
                : operator.accepts(OrderedBytes.compare(type, actual, wanted));
    }
}
