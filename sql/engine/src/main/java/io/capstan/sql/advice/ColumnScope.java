package io.capstan.sql.advice;

import io.capstan.sql.relation.Namespace;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.SelectItem;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The names that a part of a statement can use, and the stored columns for which they stand.
///
/// A binder would know more, but it fails where the record has replaced a constant by a parameter
/// of no known type.
final class ColumnScope {
    /// A column of a table.
    record Origin(int tableOid, int number) {}

    /// A column of a table, view or subquery. It has no origin if it is computed.
    record Output(String name, @Nullable Origin origin) {}

    /// An item of FROM or WITH.
    record Source(String name, List<Output> outputs) {
        Source renamed(String newName, List<String> columns) {
            List<Output> named = new ArrayList<>(outputs);
            for (int i = 0; i < Math.min(columns.size(), named.size()); i++)
                named.set(i, new Output(columns.get(i), named.get(i).origin()));
            return new Source(newName, named);
        }

        Optional<Output> find(String column) {
            return outputs.stream().filter(output -> output.name().equals(column)).findFirst();
        }

        Stream<Integer> tableOids() {
            return outputs.stream()
                    .flatMap(output -> Stream.ofNullable(output.origin()))
                    .map(Origin::tableOid)
                    .distinct();
        }
    }

    final Namespace names;
    final List<Source> sources = new ArrayList<>();
    final List<Source> commonTables = new ArrayList<>();
    private final @Nullable ColumnScope outer;

    ColumnScope(Namespace names, @Nullable ColumnScope outer) {
        this.names = names;
        this.outer = outer;
    }

    ColumnScope inner() {
        return new ColumnScope(names, this);
    }

    Optional<Source> commonTable(String name) {
        return commonTables.stream()
                .filter(table -> table.name().equals(name))
                .findFirst()
                .or(() -> outer == null ? Optional.empty() : outer.commonTable(name));
    }

    /// Null unless the expression is a stored column, perhaps with a cast.
    @Nullable Origin originOf(Expr expr) {
        if (expr instanceof Expr.Cast cast) return originOf(cast.operand());
        if (!(expr instanceof Expr.ColumnRef column)) return null;
        Optional<Output> found =
                sourcesNamed(column.qualifier())
                        .flatMap(source -> source.find(column.name()).stream())
                        .findFirst();
        if (found.isPresent()) return found.get().origin();
        return outer == null ? null : outer.originOf(expr);
    }

    List<Output> outputsOf(SelectItem item) {
        if (item.expr() instanceof Expr.Star star)
            return sourcesNamed(star.qualifier())
                    .flatMap(source -> source.outputs().stream())
                    .toList();
        String name = item.expr() instanceof Expr.ColumnRef column ? column.name() : "";
        return List.of(
                new Output(Objects.requireNonNullElse(item.alias(), name), originOf(item.expr())));
    }

    /// The columns that the condition requires to equal one value.
    List<Origin> fixedBy(@Nullable Expr condition) {
        if (condition instanceof Expr.And and)
            return and.operands().stream().flatMap(part -> fixedBy(part).stream()).toList();
        if (!(condition instanceof Expr.Binary test) || !test.operator().equals("="))
            return List.of();
        Origin left = originOf(test.left());
        Origin right = originOf(test.right());
        if (left == null) return right == null ? List.of() : List.of(right);
        return right == null ? List.of(left) : List.of();
    }

    private Stream<Source> sourcesNamed(List<String> qualifier) {
        return sources.stream()
                .filter(source -> qualifier.isEmpty() || source.name().equals(qualifier.getLast()));
    }
}
