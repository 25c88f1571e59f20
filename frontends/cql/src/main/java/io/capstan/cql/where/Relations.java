package io.capstan.cql.where;

import static io.capstan.cql.error.CqlException.check;
import static io.capstan.cql.error.CqlException.invalid;

import io.capstan.core.Bytes;
import io.capstan.cql.schema.Column;
import io.capstan.cql.schema.Table;
import io.capstan.cql.syntax.Expression;
import io.capstan.cql.syntax.Operator;
import io.capstan.cql.syntax.Relation;
import io.capstan.cql.term.Term;
import io.capstan.cql.term.TermCompiler;
import io.capstan.cql.type.CqlType;
import io.capstan.cql.type.Elements;
import io.capstan.cql.type.Scalar;
import io.capstan.cql.where.Restriction.Form;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/// Compiles single relations, and checks which may stand together on a column.
final class Relations {
    private Relations() {}

    static Restriction compile(Relation relation, TermCompiler compiler) {
        Operator operator = relation.operator();
        check(operator != Operator.NEQ, "Unsupported \"!=\" relation: {}", relation);
        check(operator != Operator.IS_NOT, "Unsupported restriction: {}", relation);
        check(
                operator != Operator.LIKE,
                "LIKE restriction is only supported on properly indexed columns. {} is not valid.",
                relation);
        Table table = compiler.table();
        return switch (relation.left()) {
            case Expression.Call token ->
                    token(relation, columns(table, token.arguments()), compiler);
            case Expression.TupleLiteral tuple ->
                    tuple(relation, columns(table, tuple.elements()), compiler);
            case Expression.Element entry ->
                    entry(relation, table.require(entry.of().toString()), entry.key(), compiler);
            default -> column(relation, table.require(relation.left().toString()), compiler);
        };
    }

    private static List<Column> columns(Table table, List<Expression> names) {
        return names.stream().map(name -> table.require(name.toString())).toList();
    }

    private static Restriction token(
            Relation relation, List<Column> columns, TermCompiler compiler) {
        List<Column> key = compiler.table().partitionKey();
        check(
                columns.containsAll(key),
                "The token() function must be applied to all partition key components or none of them");
        check(
                columns.stream().distinct().count() == columns.size(),
                "The token() function contains duplicate partition key components");
        check(
                key.containsAll(columns),
                "The token() function must contains only partition key components");
        check(
                columns.equals(key),
                "The token function arguments must be in the partition key order: {}",
                names(key));
        return new Restriction(
                Form.TOKEN,
                key,
                relation.operator(),
                List.of(compiler.compile(relation.right(), "partition key token", Scalar.BIGINT)),
                false,
                null);
    }

    private static Restriction tuple(
            Relation relation, List<Column> columns, TermCompiler compiler) {
        for (int i = 0; i < columns.size(); i++) {
            Column column = columns.get(i);
            check(
                    column.isClustering(),
                    "Multi-column relations can only be applied to clustering columns but was applied to: {}",
                    column);
            check(
                    columns.indexOf(column) == i,
                    "Column \"{}\" appeared twice in a relation: {}",
                    column,
                    relation);
            check(
                    column.position() == columns.getFirst().position() + i,
                    "Clustering columns must appear in the PRIMARY KEY order in multi-column relations: {}",
                    relation);
        }
        var type = new CqlType.TupleType(columns.stream().map(Column::type).toList());
        String name = "(" + names(columns).replace(", ", ",") + ")";
        return restriction(
                Form.TUPLE,
                columns,
                relation,
                "in" + name,
                type,
                compiler,
                value -> {
                    if (!(value instanceof Expression.TupleLiteral(List<Expression> elements)))
                        return compiler.compile(value, name, type);
                    check(
                            elements.size() == columns.size(),
                            "Expected {} elements in value tuple, but got {}: {}",
                            columns.size(),
                            elements.size(),
                            value);
                    var terms = new ArrayList<Term>();
                    for (Column column : columns)
                        terms.add(
                                compiler.compile(
                                        elements.get(terms.size()), column.name(), column.type()));
                    return new Term.Computed(
                            type,
                            scope -> {
                                var values = new ArrayList<@Nullable Bytes>();
                                for (Term term : terms) {
                                    check(
                                            !term.isUnset(scope),
                                            "Invalid unset value for tuple field number {}",
                                            values.size());
                                    values.add(term.evaluate(scope));
                                }
                                return Elements.join(type, values);
                            });
                });
    }

    private static Restriction entry(
            Relation relation, Column column, Expression key, TermCompiler compiler) {
        CqlType type = column.type();
        check(
                !(type instanceof CqlType.ListType),
                "Indexes on list entries ({}[index] = value) are not currently supported.",
                column);
        check(type instanceof CqlType.MapType, "Column {} cannot be used as a map", column);
        check(
                type.isMultiCell(),
                "Map-entry equality predicates on frozen map column {} are not supported",
                column);
        check(relation.operator() == Operator.EQ, "Only EQ relations are supported on map entries");
        Term entryKey = compiler.compile(key, "key(" + column + ")", type.partAt(0));
        return new Restriction(
                Form.COLUMN,
                List.of(column),
                Operator.EQ,
                List.of(
                        compiler.compile(
                                relation.right(), "value(" + column + ")", type.partAt(1))),
                false,
                entryKey);
    }

    private static Restriction column(Relation relation, Column column, TermCompiler compiler) {
        CqlType type = column.type();
        Operator operator = relation.operator();
        if (operator.isSlice() && type.hasDuration())
            throw invalid("Slice restrictions are not supported on {}", type.durationKind());
        check(
                type.isCollection() || !type.isMultiCell(),
                "Non-frozen UDT column '{}' ({}) cannot be restricted by any relation",
                column,
                type);
        check(
                operator != Operator.CONTAINS_KEY || type instanceof CqlType.MapType,
                "Cannot use CONTAINS KEY on non-map column {}",
                column);
        check(
                operator != Operator.CONTAINS || type.isCollection(),
                "Cannot use CONTAINS on non-collection column {}",
                column);
        check(
                !type.isMultiCell() || operator.isContains(),
                "Collection column '{}' ({}) cannot be restricted by a '{}' relation",
                column,
                type,
                operator);
        boolean key = operator == Operator.CONTAINS_KEY;
        String name =
                operator.isContains() ? (key ? "key(" : "value(") + column + ")" : column.name();
        CqlType operand =
                key ? type.partAt(0) : operator.isContains() ? type.parts().getLast() : type;
        return restriction(
                Form.COLUMN,
                List.of(column),
                relation,
                "in(" + column + ")",
                type,
                compiler,
                value -> compiler.compile(value, name, operand));
    }

    private static Restriction restriction(
            Form form,
            List<Column> columns,
            Relation relation,
            String listName,
            CqlType type,
            TermCompiler compiler,
            Function<Expression, Term> operand) {
        if (relation.operator() != Operator.IN)
            return new Restriction(
                    form,
                    columns,
                    relation.operator(),
                    List.of(operand.apply(relation.right())),
                    false,
                    null);
        if (relation.right() instanceof Expression.TupleLiteral(List<Expression> choices)) {
            return new Restriction(
                    form,
                    columns,
                    choices.size() == 1 ? Operator.EQ : Operator.IN,
                    choices.stream().map(operand).toList(),
                    false,
                    null);
        }
        return new Restriction(
                form,
                columns,
                Operator.IN,
                List.of(
                        compiler.compile(
                                relation.right(), listName, new CqlType.ListType(type, true))),
                true,
                null);
    }

    static void checkTogether(Restriction earlier, Restriction later) {
        if ((earlier.form() == Form.TOKEN) != (later.form() == Form.TOKEN)
                || Collections.disjoint(earlier.columns(), later.columns())) return;
        boolean tupleFirst = earlier.form() == Form.COLUMN && later.form() == Form.TUPLE;
        Restriction one = tupleFirst ? later : earlier;
        Restriction other = tupleFirst ? earlier : later;
        String common = names(one.columns().stream().filter(other.columns()::contains).toList());
        check(
                !one.isEquality(),
                "{} cannot be restricted by more than one relation if it includes {}",
                common,
                one.operator() == Operator.IN ? "a IN" : "an Equal");
        if (one.isContains()) {
            check(
                    other.isContains(),
                    "Collection column {} can only be restricted by CONTAINS, CONTAINS KEY, or map-entry equality",
                    common);
            return;
        }
        check(
                other.operator().isSlice(),
                one.form() == Form.TOKEN
                        ? "Columns \"{}\" cannot be restricted by both an equality and an inequality relation"
                        : "Column \"{}\" cannot be restricted by both an equality and an inequality relation",
                common);
        check(
                one.first().equals(other.first()),
                "Column \"{}\" cannot be restricted by two inequalities not starting with the same column",
                one.first().position() > other.first().position() ? one.first() : other.first());
        check(
                one.operator().isLowerBound() != other.operator().isLowerBound(),
                "More than one restriction was found for the {} bound on {}",
                one.operator().isLowerBound() ? "start" : "end",
                common);
    }

    static String names(List<Column> columns) {
        return columns.stream().map(Column::name).collect(Collectors.joining(", "));
    }
}
