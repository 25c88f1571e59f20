package io.capstan.sql.ddl;

import io.capstan.sql.binder.Clause;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.CheckConstraint;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.StoredExpression;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.Option;
import io.capstan.sql.syntax.TableConstraint;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/// Adds constraints to a table's definition.
record Constraints(SchemaEdit edit, int tableOid) {
    /// Adds the primary key first and foreign keys last, because those can refer to the same table.
    void addAll(List<TableConstraint> constraints) {
        Set<List<String>> uniqueColumns = new LinkedHashSet<>();
        for (TableConstraint constraint :
                constraints.stream()
                        .sorted(
                                Comparator.comparingInt(Constraints::rank)
                                        .thenComparingInt(TableConstraint::position))
                        .toList()) {
            if (constraint instanceof TableConstraint.PrimaryKey key)
                uniqueColumns.add(key.columns());
            boolean redundant =
                    constraint instanceof TableConstraint.Unique unique
                            && !uniqueColumns.add(unique.columns())
                            && unique.name() == null
                            && !unique.nullsNotDistinct();
            if (!redundant) add(constraint, true);
        }
    }

    private static int rank(TableConstraint constraint) {
        return switch (constraint) {
            case TableConstraint.PrimaryKey _ -> 0;
            case TableConstraint.Unique _, TableConstraint.Check _ -> 1;
            case TableConstraint.ForeignKey _ -> 2;
        };
    }

    void add(TableConstraint constraint, boolean validated) {
        TableDefinition table = edit.table(tableOid);
        edit.put(
                switch (constraint) {
                    case TableConstraint.PrimaryKey key -> withPrimaryKey(table, key);
                    case TableConstraint.Unique unique -> table.with(uniqueIndex(table, unique));
                    case TableConstraint.Check check -> table.with(check(table, check, validated));
                    case TableConstraint.ForeignKey key ->
                            table.with(
                                    new ForeignKeys(edit)
                                            .define(
                                                    table,
                                                    key,
                                                    name(table, key, key.columns(), "fkey"),
                                                    validated));
                });
    }

    private TableDefinition withPrimaryKey(TableDefinition table, TableConstraint.PrimaryKey key) {
        if (table.primaryKey().isPresent()) {
            throw SqlErrors.of(
                            SqlState.INVALID_TABLE_DEFINITION,
                            "multiple primary keys for table \"%s\" are not allowed",
                            table.name())
                    .at(positionIfNew(key));
        }
        List<IndexDefinition.Part> parts = parts(table, key, key.columns(), "primary key");
        TableDefinition keyed =
                table.with(
                        new IndexDefinition(
                                newIndexOid(key.options()),
                                indexName(table, key, List.of(), "pkey"),
                                IndexDefinition.Kind.PRIMARY_KEY,
                                edit.newId(),
                                0,
                                parts,
                                null,
                                true));
        for (IndexDefinition.Part part : parts)
            keyed = keyed.with(table.column(part.column()).withNotNull(true));
        return keyed;
    }

    private IndexDefinition uniqueIndex(TableDefinition table, TableConstraint.Unique unique) {
        List<IndexDefinition.Part> parts = parts(table, unique, unique.columns(), "unique");
        return new IndexDefinition(
                newIndexOid(unique.options()),
                indexName(table, unique, unique.columns(), "key"),
                IndexDefinition.Kind.UNIQUE_CONSTRAINT,
                edit.newId(),
                new Indexes(edit).newStorageId(table, parts),
                parts,
                null,
                !unique.nullsNotDistinct());
    }

    private int newIndexOid(List<Option> options) {
        int oid = edit.newId();
        new StorageOptions(edit).setOnIndex(oid, options);
        return oid;
    }

    private List<IndexDefinition.Part> parts(
            TableDefinition table, TableConstraint constraint, List<String> names, String kind) {
        Indexes.requirePartCount(names.size());
        List<IndexDefinition.Part> parts = new ArrayList<>();
        for (String name : names) {
            TableColumn column =
                    table.column(name)
                            .orElseThrow(() ->
                                    SqlErrors.of(
                                                    SqlState.UNDEFINED_COLUMN,
                                                    "column \"%s\" named in key does not exist",
                                                    name)
                                            .at(positionIfNew(constraint)));
            if (Collections.frequency(names, name) > 1)
                throw SqlErrors.of(
                                SqlState.DUPLICATE_COLUMN,
                                "column \"%s\" appears twice in %s constraint",
                                name,
                                kind)
                        .at(constraint.position());
            Indexes.requireIndexable(column.type());
            parts.add(IndexDefinition.Part.ascending(column.number()));
        }
        return parts;
    }

    /// PostgreSQL points at a constraint of CREATE TABLE, but not at one of ALTER TABLE.
    private int positionIfNew(TableConstraint constraint) {
        return edit.catalogOfStorage().entry(tableOid).isEmpty()
                ? constraint.position()
                : SqlException.NO_POSITION;
    }

    private CheckConstraint check(
            TableDefinition table, TableConstraint.Check check, boolean validated) {
        var expressions = new TableExpressions(edit, table);
        StoredExpression condition =
                expressions.store(
                        expressions.scope().condition(check.condition().expr(), Clause.CHECK));
        List<String> onlyColumn =
                condition.columns().size() == 1
                        ? List.of(table.column(condition.columns().getFirst()).name())
                        : List.of();
        return new CheckConstraint(
                edit.newId(), name(table, check, onlyColumn, "check"), condition, validated);
    }

    private String indexName(
            TableDefinition table,
            TableConstraint constraint,
            List<String> columns,
            String suffix) {
        if (constraint.name() != null) edit.claimName(table.schemaOid(), constraint.name(), false);
        return name(table, constraint, columns, suffix);
    }

    private String name(
            TableDefinition table,
            TableConstraint constraint,
            List<String> columns,
            String suffix) {
        String given = constraint.name();
        if (given == null)
            return GeneratedNames.choose(
                    table.name(),
                    columns,
                    suffix,
                    name ->
                            table.constraintOids().containsKey(name)
                                    || edit.isNameTaken(table.schemaOid(), name));
        requireFreeName(table, given);
        return given;
    }

    static void requireFreeName(TableDefinition table, String name) {
        if (table.constraintOids().containsKey(name))
            throw SqlErrors.of(
                    SqlState.DUPLICATE_OBJECT,
                    "constraint \"%s\" for relation \"%s\" already exists",
                    name,
                    table.name());
    }

    static SqlException undefined(TableDefinition table, String name) {
        return SqlErrors.of(
                SqlState.UNDEFINED_OBJECT,
                "constraint \"%s\" of relation \"%s\" does not exist",
                name,
                table.name());
    }
}
