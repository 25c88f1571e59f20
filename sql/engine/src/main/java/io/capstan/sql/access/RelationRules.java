package io.capstan.sql.access;

import io.capstan.core.access.Grant;
import io.capstan.core.access.Permissions;
import io.capstan.core.access.Privilege;
import io.capstan.sql.access.compat.EarlierGrants;
import io.capstan.sql.access.compat.EarlierOwners;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.relation.Need;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.VirtualTable;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.SqlPrivilege;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.StoredTable;
import java.util.Optional;

/// Decides about one [Need] of a role that is no superuser. Every user may read the system tables,
/// except those with passwords.
record RelationRules(Rights rights, boolean isSecure) {
    Optional<SqlException> refusal(Need need) {
        Relation relation = need.relation();
        if (relation instanceof VirtualTable && CatalogNamespace.isSystemSchema(relation.schema()))
            return ofSystemTable(relation);
        if (EarlierOwners.isUnownedTemporary(rights, relation.oid(), isSecure))
            return Optional.empty();
        CatalogEntry entry =
                rights.catalog()
                        .entry(relation.oid())
                        .orElse(relation instanceof StoredTable table ? table.definition() : null);
        if (!(entry instanceof RelationDefinition definition))
            return Optional.of(denial("relation", relation));
        SchemaDefinition schema =
                rights.catalog()
                        .object(SchemaDefinition.class, definition.schemaOid())
                        .orElse(null);
        if (need.viewOid() == 0
                && schema != null
                && !rights.mayUse(schema)
                && !(isSecure && new EarlierGrants(rights).reach(definition)))
            return Securable.of(rights.catalog(), schema).map(Securable::denial);
        // The policies of a table that is read in the past have gone with it.
        if (rights.catalog().entry(entry.oid()).isEmpty()
                && !Rights.isKeyValueTable(entry)
                && !rights.administers(entry))
            return Optional.of(denial(definition.kindName(), relation));
        if (readsDroppedColumn(need, entry) && !rights.administers(entry))
            return Optional.of(denial(definition.kindName(), relation));
        if (rights.hasAny(entry, need.privileges()) || isHeldOnColumns(need))
            return Optional.empty();
        return Optional.of(
                Rights.isKeyValueTable(entry)
                        ? missingGrant(need, entry)
                        : denial(definition.kindName(), relation));
    }

    /// Today's privileges say nothing about a column that only the past has.
    @SuppressWarnings("ReferenceEquality")
    private static boolean readsDroppedColumn(Need need, CatalogEntry today) {
        if (!(need.relation() instanceof StoredTable read && today instanceof TableDefinition table)
                || read.definition() == table) return false;
        return read.definition().columns().stream()
                .map(TableColumn::number)
                .filter(number -> table.position(number) < 0)
                .anyMatch(
                        number -> need.columns() == null || need.columns().get().contains(number));
    }

    /// Only a grant by name can help.
    private SqlException missingGrant(Need need, CatalogEntry table) {
        Privilege missing =
                need.privileges() == SqlPrivilege.SELECT.bit()
                                || rights.hasByName(table, Privilege.WRITE)
                        ? Privilege.READ
                        : Privilege.WRITE;
        return new SqlException(
                SqlState.INSUFFICIENT_PRIVILEGE,
                "permission denied: "
                        + Permissions.denial(
                                rights.who().role(), Grant.on(missing, need.relation().name())));
    }

    private boolean isHeldOnColumns(Need need) {
        int oid = need.relation().oid();
        return need.columns() != null
                && rights.hasOnAnyColumn(oid, need.privileges())
                && need.columns().get().stream()
                        .allMatch(column -> rights.hasOnColumn(oid, column, need.privileges()));
    }

    private Optional<SqlException> ofSystemTable(Relation relation) {
        return switch (relation.name()) {
            case "pg_authid", "pg_statistic" -> Optional.of(denial("table", relation));
            case "pg_shadow" -> Optional.of(denial("view", relation));
            default -> Optional.empty();
        };
    }

    private static SqlException denial(String noun, Relation relation) {
        return SqlErrors.of(
                SqlState.INSUFFICIENT_PRIVILEGE,
                "permission denied for %s %s",
                noun,
                relation.name());
    }
}
