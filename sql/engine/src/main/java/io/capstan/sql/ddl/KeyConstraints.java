package io.capstan.sql.ddl;

import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.ForeignKey;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.PartTraits;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.AlterAction;
import io.capstan.sql.syntax.KeyClauses;
import io.capstan.sql.syntax.TableConstraint;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What primary keys and unique constraints have beyond their columns: INCLUDE, deferral, and the
/// adoption of an existing index.
record KeyConstraints(SchemaEdit edit, TableDefinition table) {
    /// The kind of index for a constraint.
    IndexDefinition.Kind kind(boolean primary, KeyClauses clauses) {
        if (!clauses.deferrable())
            return primary
                    ? IndexDefinition.Kind.PRIMARY_KEY
                    : IndexDefinition.Kind.UNIQUE_CONSTRAINT;
        requireOrdered("a deferrable key");
        return primary
                ? IndexDefinition.Kind.DEFERRABLE_PRIMARY_KEY
                : IndexDefinition.Kind.DEFERRABLE_UNIQUE;
    }

    void requireOrdered(String feature) {
        if (!table.storage().keyspace().ordered() || !table.storage().keyspace().transactional())
            throw SqlException.unsupported(feature + " on a hashed table or one without isolation");
    }

    PartTraits traits(int keyParts, KeyClauses clauses) {
        return included(keyParts, clauses.include(), " named in key")
                .withInitiallyDeferred(clauses.initiallyDeferred());
    }

    /// The catalog lists these columns. Their values are not copied into the index's entries.
    PartTraits included(int keyParts, List<String> names, String role) {
        Indexes.requirePartCount(keyParts + names.size());
        return PartTraits.NONE.withColumns(
                names.stream()
                        .map(name ->
                                table.column(name)
                                        .orElseThrow(() ->
                                                SqlErrors.of(
                                                        SqlState.UNDEFINED_COLUMN,
                                                        "column \"%s\"%s does not exist",
                                                        name,
                                                        role))
                                        .number())
                        .toList());
    }

    /// `ADD CONSTRAINT ... USING INDEX`. It reads the rows only for a primary key, which is where
    /// they are stored, or a deferrable constraint.
    TableDefinition adopt(
            String indexName, TableConstraint constraint, boolean primary, KeyClauses clauses) {
        IndexDefinition index = adoptable(indexName, constraint.position());
        String name = Objects.requireNonNullElse(constraint.name(), indexName);
        Constraints.requireFreeName(table, name);
        if (!name.equals(indexName)) {
            edit.claimName(table.schemaOid(), name, false);
            edit.notice(
                    Notice.of(
                            SqlErrors.format(
                                    "ALTER TABLE / ADD CONSTRAINT USING INDEX will rename index \"%s\" to \"%s\"",
                                    indexName, name)));
        }
        IndexDefinition.Kind kind = kind(primary, clauses);
        int storageId =
                clauses.deferrable()
                        ? edit.newStorageId(table, index.parts())
                        : primary ? 0 : index.storageId();
        TableDefinition keyed =
                table.with(
                                index.copy(
                                        index.oid(),
                                        name,
                                        kind,
                                        edit.newId(),
                                        storageId,
                                        index.parts(),
                                        null))
                        .with(
                                index.oid(),
                                table.traits()
                                        .of(index.oid())
                                        .withInitiallyDeferred(clauses.initiallyDeferred()));
        if (primary)
            for (int number : index.columns())
                keyed = keyed.with(keyed.column(number).withNotNull(true));
        return keyed;
    }

    private IndexDefinition adoptable(String name, int position) {
        if (edit.catalogOfStorage().entry(table.oid()).isEmpty())
            throw new SqlException(
                            SqlState.FEATURE_NOT_SUPPORTED,
                            "cannot use an existing index in CREATE TABLE")
                    .at(position);
        if (table.isPartitioned())
            throw new SqlException(
                    SqlState.FEATURE_NOT_SUPPORTED,
                    "ALTER TABLE / ADD CONSTRAINT USING INDEX is not supported on partitioned tables");
        SqlCatalog.TableIndex found =
                edit.catalog()
                        .index(table.schemaOid(), name)
                        .orElseThrow(() ->
                                SqlErrors.of(
                                                SqlState.UNDEFINED_OBJECT,
                                                "index \"%s\" does not exist",
                                                name)
                                        .at(position));
        IndexDefinition index = found.index();
        SqlState unfit = SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE;
        if (index.isConstraint())
            throw SqlErrors.of(unfit, "index \"%s\" is already associated with a constraint", name)
                    .at(position);
        if (found.table().oid() != table.oid())
            throw SqlErrors.of(
                            unfit,
                            "index \"%s\" does not belong to table \"%s\"",
                            name,
                            table.name())
                    .at(position);
        if (!index.isValid())
            throw SqlErrors.of(unfit, "index \"%s\" is not valid", name).at(position);
        String problem = problemOf(index);
        if (problem == null) return index;
        throw SqlErrors.of(SqlState.WRONG_OBJECT_TYPE, problem, name)
                .withDetail("Cannot create a primary key or unique constraint using such an index.")
                .at(position);
    }

    private static @Nullable String problemOf(IndexDefinition index) {
        if (!index.isUnique()) return "\"%s\" is not a unique index";
        if (index.columns().contains(0)) return "index \"%s\" contains expressions";
        if (index.predicate() != null) return "\"%s\" is a partial index";
        for (int i = 0; i < index.parts().size(); i++)
            if (index.parts().get(i).descending() || index.parts().get(i).nullsFirst())
                return "index \"%s\" column number "
                        + (i + 1)
                        + " does not have default sorting behavior";
        return null;
    }

    void alter(AlterAction.AlterConstraint change) {
        if (!table.constraintOids().containsKey(change.name()))
            throw Constraints.undefined(table, change.name());
        ForeignKey key =
                table.foreignKeys().stream()
                        .filter(each -> each.name().equals(change.name()))
                        .findFirst()
                        .orElseThrow(() ->
                                SqlErrors.of(
                                        SqlState.WRONG_OBJECT_TYPE,
                                        "constraint \"%s\" of relation \"%s\" is not a foreign key constraint",
                                        change.name(),
                                        table.name()));
        edit.put(
                table.with(
                        key.with(
                                change.initiallyDeferred()
                                        ? ForeignKey.Timing.INITIALLY_DEFERRED
                                        : change.deferrable()
                                                ? ForeignKey.Timing.INITIALLY_IMMEDIATE
                                                : ForeignKey.Timing.NOT_DEFERRABLE)));
    }
}
