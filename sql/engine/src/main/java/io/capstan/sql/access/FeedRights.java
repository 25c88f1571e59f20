package io.capstan.sql.access;

import io.capstan.core.access.Roles;
import io.capstan.sql.access.compat.EarlierGrants;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.SqlPrivilege;

/// Who may follow the changes of a SQL table. A feed shows whole rows and applies no policies.
public record FeedRights(Rights rights) {
    public static FeedRights of(
            String user,
            Roles roles,
            String database,
            AccessList databaseAccess,
            SqlCatalog catalog) {
        return new FeedRights(
                new Rights(
                        Identity.of(user, new RoleGraph(roles, RoleGraph.FIRST)),
                        catalog,
                        database,
                        () -> databaseAccess));
    }

    public boolean maySelect(int tableOid) {
        return rights.catalog()
                .object(TableDefinition.class, tableOid)
                .filter(table ->
                        rights.has(table, SqlPrivilege.SELECT)
                                && (rights.mayUse(rights.catalog().schema(table.schemaOid()))
                                        || new EarlierGrants(rights).reach(table)))
                .isPresent();
    }

    public boolean maySelectAny() {
        return rights.catalog().tables().stream().anyMatch(table -> maySelect(table.oid()));
    }

    public boolean isLimitedByPolicies(int tableOid) {
        return RowSecurityRules.limit(rights, tableOid);
    }
}
