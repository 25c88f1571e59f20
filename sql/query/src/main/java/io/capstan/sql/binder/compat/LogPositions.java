package io.capstan.sql.binder.compat;

import io.capstan.sql.binder.Coercions;
import io.capstan.sql.binder.Operand;
import io.capstan.sql.expression.Expressions;
import io.capstan.sql.function.FunctionCatalog;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.VirtualTable;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import java.util.List;
import java.util.stream.Stream;

/// Reads text as `pg_lsn` where a statement would otherwise fail.
///
/// `pg_stat_replication.sent_lsn` and its like are text, as queries for release 0.3 expect, while
/// monitors compute with them. An implicit cast would make operators such as `jsonb - text`
/// ambiguous.
public record LogPositions(Coercions coercions) {
    private static final List<String> VIEWS =
            List.of(
                    "pg_stat_replication",
                    "pg_replication_slots",
                    "pg_stat_wal_receiver",
                    "pg_stat_subscription",
                    "pg_subscription_rel");

    public static boolean areIn(Relation relation) {
        return relation instanceof VirtualTable && VIEWS.contains(relation.name());
    }

    public List<Operand> forOperator(String symbol, Operand left, Operand right) {
        List<Operand> both = List.of(left, right);
        boolean mayBePositions =
                isPosition(left)
                        || isPosition(right)
                        || (symbol.endsWith("-") && mayBePosition(left));
        return mayBePositions
                        && Stream.of(symbol, FunctionCatalog.withoutSchema(symbol))
                                .allMatch(name ->
                                        coercions
                                                .namespace()
                                                .functions()
                                                .find(name, Operand.types(both))
                                                .isEmpty())
                ? converted(both)
                : both;
    }

    public List<Operand> forBuiltIn(String function, List<Operand> arguments) {
        return function.equals("pg_wal_lsn_diff") ? converted(arguments) : arguments;
    }

    public List<Operand> forCommonType(List<Operand> branches) {
        return branches.stream().anyMatch(LogPositions::isPosition)
                ? converted(branches)
                : branches;
    }

    private static boolean isPosition(Operand operand) {
        return operand.type().kind() == TypeKind.PG_LSN;
    }

    /// Subtracting other texts stays an error of the statement, not of its rows. Release 0.4 also
    /// took the columns of other relations.
    private boolean mayBePosition(Operand operand) {
        return operand.type().is(SqlType.TEXT)
                && (coercions.typeUses().readsLogPositions
                        || !coercions.namespace().functions().hasCurrentRules())
                && Expressions.references(List.of(operand.value())).stream()
                        .anyMatch(column -> column.name().contains("lsn"));
    }

    private List<Operand> converted(List<Operand> operands) {
        return operands.stream()
                .map(each ->
                        each.type().is(SqlType.TEXT)
                                ? each.with(coercions.explicit(each, SqlType.of(TypeKind.PG_LSN)))
                                : each)
                .toList();
    }
}
