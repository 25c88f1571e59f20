package io.capstan.sql.ddl;

import io.capstan.sql.binder.Clause;
import io.capstan.sql.binder.ColumnNames;
import io.capstan.sql.binder.RowExpression;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.PartTraits;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.Expr;
import io.capstan.sql.syntax.IndexElement;
import io.capstan.sql.syntax.SourceExpr;
import io.capstan.sql.type.KeyEncoding;
import io.capstan.sql.type.SqlType;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/// CREATE INDEX, and the rules for all index keys.
record Indexes(SchemaEdit edit) {
    private static final int MAX_PARTS = 32;

    /// Empty if IF NOT EXISTS has found the name.
    Optional<SqlCatalog.TableIndex> create(Ddl.CreateIndex create) {
        TableDefinition table = edit.requireStored(create.table());
        edit.requireUnused(table, "CREATE INDEX");
        if (create.table().only()) edit.leaveChildrenOf(table.oid());
        if (create.concurrently() && table.isPartitioned())
            throw SqlErrors.of(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "cannot create index on partitioned table \"%s\" concurrently",
                    table.name());
        requirePartCount(create.elements().size());
        IndexMethods methods = IndexMethods.of(edit, create);
        var expressions = new TableExpressions(edit, table);
        List<IndexDefinition.Part> parts =
                create.elements().stream()
                        .map(element -> part(element, table, expressions, methods))
                        .toList();
        SourceExpr where = create.where();
        StoredExpression predicate =
                where == null
                        ? null
                        : expressions.store(
                                immutable(
                                        expressions
                                                .scope()
                                                .condition(where.expr(), Clause.INDEX_PREDICATE),
                                        "predicate"));
        PartTraits traits =
                new KeyConstraints(edit, table).included(parts.size(), create.include(), "");
        String name = create.name() != null ? create.name() : generatedName(table, create);
        if (!edit.claimName(table.schemaOid(), name, create.ifNotExists())) return Optional.empty();
        var kind = create.unique() ? IndexDefinition.Kind.UNIQUE : IndexDefinition.Kind.PLAIN;
        int oid = edit.newId();
        new StorageOptions(edit).setOnIndex(oid, methods.method(), create.options());
        IndexDefinition index =
                new SpreadKeys(edit)
                        .configured(
                                table,
                                new IndexDefinition(
                                        oid,
                                        name,
                                        kind,
                                        0,
                                        newStorageId(table, parts),
                                        parts,
                                        predicate,
                                        !create.nullsNotDistinct()));
        if (methods.method().isApproximate()) new VectorIndexes(edit).noteIfExact(table, index);
        if (create.concurrently() && !table.storage().isTemporary() && !table.hasCells())
            return Optional.of(edit.addOnline(table.with(oid, traits), index, oid));
        edit.put(table.with(index).with(oid, traits));
        return Optional.of(new SqlCatalog.TableIndex(table, index));
    }

    int newStorageId(TableDefinition table, List<IndexDefinition.Part> parts) {
        if (table.storage().keyspace().transactional() || table.hasCells())
            return edit.newStorageId(table, parts);
        throw SqlException.unsupported("a secondary index on a table without isolation")
                .withDetail("Without isolation, a row and its index entry cannot change together.");
    }

    static void requirePartCount(int count) {
        if (count > MAX_PARTS)
            throw SqlErrors.of(
                    SqlState.TOO_MANY_COLUMNS,
                    "cannot use more than %s columns in an index",
                    MAX_PARTS);
    }

    static void requireIndexable(SqlType type) {
        if (!type.isComparable())
            throw SqlErrors.of(
                            SqlState.UNDEFINED_OBJECT,
                            "data type %s has no default operator class for access method \"btree\"",
                            type.displayName())
                    .because(SqlException.Reason.NOT_OF_CATALOG);
        if (!KeyEncoding.supports(type))
            throw SqlException.unsupported("an index on type " + type.displayName());
    }

    static IndexDefinition.Part part(
            IndexElement element,
            TableDefinition table,
            TableExpressions expressions,
            IndexMethods methods) {
        String className = element.operatorClass() == null ? null : element.operatorClass().name();
        String name = element.column();
        Expr collated = Collations.keyOf(element, expressions, Clause.INDEX_EXPRESSION);
        if (name == null || collated instanceof Expr.Collate) {
            RowExpression key =
                    immutable(
                            expressions.scope().value(collated, Clause.INDEX_EXPRESSION),
                            "expression");
            return new IndexDefinition.Part(
                    0,
                    expressions.store(key),
                    element.descending(),
                    element.nullsFirst(),
                    methods.operatorClass(key.type(), className));
        }
        TableColumn column =
                table.column(name)
                        .orElseThrow(() ->
                                SqlErrors.of(
                                        SqlState.UNDEFINED_COLUMN,
                                        "column \"%s\" does not exist",
                                        name));
        return new IndexDefinition.Part(
                column.number(),
                null,
                element.descending(),
                element.nullsFirst(),
                methods.operatorClass(column.type(), className));
    }

    static RowExpression immutable(RowExpression expression, String role) {
        if (expression.isImmutable()) return expression;
        throw SqlErrors.of(
                SqlState.INVALID_OBJECT_DEFINITION,
                "functions in index %s must be marked IMMUTABLE",
                role);
    }

    private String generatedName(TableDefinition table, Ddl.CreateIndex create) {
        List<String> labels =
                GeneratedNames.distinct(
                        Stream.concat(
                                        create.elements().stream()
                                                .map(element -> label(element.key().expr())),
                                        create.include().stream())
                                .toList());
        return GeneratedNames.choose(
                table.name(), labels, "idx", name -> edit.isNameTaken(table.schemaOid(), name));
    }

    static String label(Expr key) {
        String name = ColumnNames.of(key);
        return name.equals(ColumnNames.UNNAMED) ? "expr" : name;
    }
}
