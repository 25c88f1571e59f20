package io.capstan.cql.term;

import static io.capstan.cql.error.CqlException.check;

import io.capstan.core.Bytes;
import io.capstan.cql.error.CqlException;
import io.capstan.cql.schema.Column;
import io.capstan.cql.syntax.Expression;
import io.capstan.cql.type.CqlType;
import io.capstan.cql.type.Elements;
import io.capstan.cql.type.Numbers;
import io.capstan.cql.type.OrderedBytes;
import io.capstan.cql.type.Scalar;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Compiles `writetime`, `maxwritetime` and `ttl`. For a column of many cells, the first and the
/// last give a list.
final class CellSelectors {
    private CellSelectors() {}

    static Term compile(TermCompiler compiler, Expression.Call call) {
        if (call.arguments().size() != 1)
            throw CqlException.syntax("{} takes one column", call.name());
        Expression argument = call.arguments().getFirst();
        Expression whole =
                argument instanceof Expression.Field field
                        ? field.of()
                        : argument instanceof Expression.Element element
                                ? element.of()
                                : argument instanceof Expression.Range range
                                        ? range.of()
                                        : argument;
        if (!(whole instanceof Expression.ColumnName(String name)))
            throw CqlException.unsupported(call.name() + " of " + argument);
        Column column = compiler.table().require(name);
        check(
                !column.isKey(),
                "Cannot use selection function {} on PRIMARY KEY part {}",
                call.name(),
                name);
        Term selected = compiler.select(argument);
        Term.Formula path =
                column.type().isMultiCell() ? path(compiler, argument, column.type()) : null;
        Scalar scalar = call.name().equals("ttl") ? Scalar.INT : Scalar.BIGINT;
        boolean many =
                column.type().isMultiCell() && path == null && !call.name().equals("maxwritetime");
        CqlType type = many ? new CqlType.ListType(scalar, true) : scalar;
        return new Term.Computed(
                type,
                scope -> {
                    Bytes value = selected.evaluate(scope);
                    if (value == null) return null;
                    List<Scope.CellTimes> cells = scope.times(column);
                    if (argument instanceof Expression.Range && column.type().isMultiCell()) {
                        cells =
                                cells.stream()
                                        .filter(cell ->
                                                Elements.lookUp(
                                                                column.type(),
                                                                value,
                                                                new OrderedBytes(cell.path())
                                                                        .read(
                                                                                column.type()
                                                                                        .partAt(0),
                                                                                false))
                                                        != null)
                                        .toList();
                    }
                    if (many) return Elements.join(type, perElement(column.type(), cells, scalar));
                    Bytes wanted = path == null ? null : path.apply(scope);
                    var newest =
                            cells.stream()
                                    .filter(cell -> wanted == null || cell.path().equals(wanted))
                                    .max(Comparator.comparingLong(Scope.CellTimes::timestamp));
                    return newest.isEmpty() ? null : read(newest.get(), scalar);
                });
    }

    private static Term.@Nullable Formula path(
            TermCompiler compiler, Expression argument, CqlType type) {
        if (argument instanceof Expression.Field field && type instanceof CqlType.UserType user)
            return _ -> Numbers.ofWidth(user.names().indexOf(field.name()), 2);
        if (!(argument instanceof Expression.Element element)) return null;
        Term key = compiler.key(element.key(), element.of(), type);
        return scope -> OrderedBytes.of(key.type(), key.evaluate(scope));
    }

    private static List<@Nullable Bytes> perElement(
            CqlType type, List<Scope.CellTimes> cells, Scalar scalar) {
        var values = new ArrayList<@Nullable Bytes>();
        for (Scope.CellTimes cell : cells) {
            while (!type.isCollection() && values.size() < Numbers.signed(cell.path()))
                values.add(null);
            values.add(read(cell, scalar));
        }
        while (!type.isCollection() && values.size() < type.parts().size()) values.add(null);
        return values;
    }

    private static @Nullable Bytes read(Scope.CellTimes cell, Scalar type) {
        if (type == Scalar.BIGINT) return Bytes.ofLong(cell.timestamp());
        return cell.ttlSeconds() == null ? null : Numbers.ofInt(cell.ttlSeconds());
    }
}
