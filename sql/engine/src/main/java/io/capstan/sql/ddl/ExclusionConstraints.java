package io.capstan.sql.ddl;

import io.capstan.sql.binder.Clause;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.IndexMethod;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.IndexElement;
import io.capstan.sql.syntax.SourceExpr;
import io.capstan.sql.syntax.TableConstraint;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Checks an EXCLUDE constraint as written, and gives its table the index for it. Whatever method
/// the constraint names, that index is ordered; the method only decides which operators are
/// allowed.
record ExclusionConstraints(SchemaEdit edit, TableDefinition table) {
    static List<String> labels(TableConstraint.Exclude exclude) {
        return GeneratedNames.distinct(
                Stream.concat(
                                exclude.elements().stream()
                                        .map(element -> Indexes.label(element.key().expr())),
                                exclude.clauses().include().stream())
                        .toList());
    }

    TableDefinition add(TableConstraint.Exclude exclude, int oid, String name) {
        if (table.isPartitioned())
            throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "exclusion constraints are not supported on partitioned tables")
                    .at(exclude.position());
        var keys = new KeyConstraints(edit, table);
        keys.requireOrdered("an exclusion constraint");
        requireMethod(exclude.method());
        var expressions = new TableExpressions(edit, table);
        List<IndexDefinition.Part> parts = new ArrayList<>();
        for (IndexElement element : exclude.elements()) {
            SqlType type =
                    expressions.scope().value(element.key().expr(), Clause.INDEX_EXPRESSION).type();
            requireOperator(exclude.method(), exclude.operators().get(parts.size()), type);
            parts.add(
                    Indexes.part(
                            new IndexElement(
                                    element.key(),
                                    element.collation(),
                                    null,
                                    element.descending(),
                                    element.nullsFirst()),
                            table,
                            expressions,
                            new IndexMethods(edit, IndexMethod.BTREE)));
        }
        SourceExpr where = exclude.where();
        StoredExpression predicate =
                where == null
                        ? null
                        : expressions.store(
                                Indexes.immutable(
                                        expressions
                                                .scope()
                                                .condition(where.expr(), Clause.INDEX_PREDICATE),
                                        "predicate"));
        var index =
                new IndexDefinition(
                        oid,
                        name,
                        exclude.clauses().deferrable()
                                ? IndexDefinition.Kind.DEFERRABLE_EXCLUSION
                                : IndexDefinition.Kind.EXCLUSION,
                        edit.newId(),
                        edit.newStorageId(table, parts),
                        parts,
                        predicate,
                        true);
        List<String> words =
                Stream.concat(Stream.of(exclude.method()), exclude.operators().stream()).toList();
        return table.with(index)
                .with(oid, keys.traits(parts.size(), exclude.clauses()).withExclusion(words));
    }

    private static void requireMethod(String method) {
        if (method.matches("gin|brin|hnsw|ivfflat"))
            throw SqlErrors.of(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "access method \"%s\" does not support exclusion constraints",
                    method);
        if (!method.matches("btree|hash|gist|spgist"))
            throw SqlErrors.of(
                    SqlState.UNDEFINED_OBJECT, "access method \"%s\" does not exist", method);
    }

    /// Whether two rows conflict must not depend on which came first.
    private void requireOperator(String method, String symbol, SqlType type) {
        var _ = edit.context().names().functions().operator(symbol, type, type);
        String operator = symbol + "(" + type.displayName() + "," + type.displayName() + ")";
        if (!symbol.matches("=|<>|&&|-\\|-"))
            throw SqlErrors.of(
                            SqlState.WRONG_OBJECT_TYPE, "operator %s is not commutative", operator)
                    .withDetail("Only commutative operators can be used in exclusion constraints.");
        if (!symbol.equals("=") && method.matches("btree|hash"))
            throw SqlErrors.of(
                            SqlState.WRONG_OBJECT_TYPE,
                            "operator %s is not a member of operator family \"%s_ops\"",
                            operator,
                            type.name())
                    .withDetail(
                            "The exclusion operator must be related to the index operator class for the constraint.");
    }
}
