package io.capstan.sql.dml;

import static java.util.stream.Collectors.toCollection;

import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.RowScope;
import io.capstan.sql.dml.compat.EarlierIndexTexts;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.Constant;
import io.capstan.sql.expression.Expression;
import io.capstan.sql.expression.Implication;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.relation.Bindings;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Dml;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.IndexElement;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Finds the unique indexes that an ON CONFLICT clause means. Expressions are compared by their
/// canonical text.
public final class Arbiters {
    private static final String NO_INDEX =
            "there is no unique or exclusion constraint matching the ON CONFLICT specification";

    private Arbiters() {}

    /// `scope` has the table's names, and `written` those of the statement, which differ for a
    /// view.
    static List<IndexDefinition> of(
            Dml.OnConflict clause, TableDefinition table, RowScope scope, RowScope written) {
        List<IndexDefinition> arbiters = find(clause, table, scope, written);
        if (!clause.assignments().isEmpty()
                && arbiters.stream().anyMatch(IndexDefinition::isExclusion))
            throw new SqlException(
                    SqlState.WRONG_OBJECT_TYPE,
                    "ON CONFLICT DO UPDATE not supported with exclusion constraints");
        if (arbiters.stream().noneMatch(IndexDefinition::isDeferrable)) return arbiters;
        throw new SqlException(
                SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                "ON CONFLICT does not support deferrable unique constraints/exclusion constraints as arbiters");
    }

    private static List<IndexDefinition> find(
            Dml.OnConflict clause, TableDefinition table, RowScope scope, RowScope written) {
        List<IndexDefinition> unique =
                table.indexes().stream()
                        .filter(index ->
                                (index.isDeclaredUnique() || index.isExclusion())
                                        && index.isMaintained())
                        .toList();
        if (clause.constraint() != null) return List.of(named(clause.constraint(), table));
        if (clause.target().isEmpty()) return table.isPartitioned() ? List.of() : unique;
        Set<String> keys = new TreeSet<>();
        for (IndexElement element : clause.target())
            keys.add(written.value(element.key().expr(), Clause.INDEX_EXPRESSION).comparableText());
        Expression condition =
                clause.targetWhere() == null
                        ? Constant.TRUE
                        : predicate(clause.targetWhere(), written);
        List<IndexDefinition> matching = matching(table, keys, condition, scope);
        if (matching.isEmpty())
            matching =
                    matching(
                            table,
                            keys.stream()
                                    .map(EarlierIndexTexts::withArrows)
                                    .collect(toCollection(TreeSet::new)),
                            predicate(
                                    Parser.parseExpression(
                                            EarlierIndexTexts.withArrows(condition.sql())),
                                    scope.forStoredText(Bindings.NONE)),
                            scope);
        if (!matching.isEmpty()) return matching;
        throw new SqlException(SqlState.INVALID_COLUMN_REFERENCE, NO_INDEX)
                .because(SqlException.Reason.NO_ARBITER);
    }

    private static List<IndexDefinition> matching(
            TableDefinition table, Set<String> keys, Expression condition, RowScope scope) {
        return table.indexes().stream()
                .filter(index -> index.isDeclaredUnique() && index.isValid())
                .filter(index ->
                        keysOf(index, table, scope).equals(keys) && covers(index, condition, scope))
                .toList();
    }

    private static IndexDefinition named(String constraint, TableDefinition table) {
        if (!table.constraintOids().containsKey(constraint)) {
            throw SqlErrors.of(
                    SqlState.UNDEFINED_OBJECT,
                    "constraint \"%s\" for table \"%s\" does not exist",
                    constraint,
                    table.name());
        }
        return table.indexes().stream()
                .filter(index -> index.isConstraint() && index.name().equals(constraint))
                .findFirst()
                .orElseThrow(() ->
                        new SqlException(
                                SqlState.WRONG_OBJECT_TYPE,
                                "constraint in ON CONFLICT clause has no associated index"));
    }

    private static Set<String> keysOf(
            IndexDefinition index, TableDefinition table, RowScope scope) {
        Set<String> keys = new TreeSet<>();
        for (IndexDefinition.Part part : index.parts()) {
            keys.add(
                    part.expression() == null
                            ? Identifiers.quote(table.column(part.column()).name())
                            : scope.value(part.expression(), Clause.INDEX_EXPRESSION)
                                    .comparableText());
        }
        return keys;
    }

    /// Whether every row that meets the condition is in the index.
    private static boolean covers(IndexDefinition index, Expression condition, RowScope scope) {
        StoredExpression stored = index.predicate();
        return stored == null
                || Implication.holds(
                        condition, scope.condition(stored, Clause.INDEX_PREDICATE).expression());
    }

    private static Expression predicate(Expr condition, RowScope scope) {
        return scope.condition(condition, Clause.INDEX_PREDICATE).expression();
    }
}
