package io.capstan.sql.system;

import static io.capstan.sql.type.SqlType.CHAR;
import static io.capstan.sql.type.SqlType.NAME;
import static io.capstan.sql.type.SqlType.OID;
import static io.capstan.sql.type.SqlType.PG_NODE_TREE;

import java.util.Optional;

/// `pg_rewrite`. In PostgreSQL the query of a view is a rule, and it is the rule that depends on
/// tables. So `pg_dump` can create a view early, and give it its query after a primary key.
final class ViewRules {
    static final int PG_REWRITE = 2618;

    private static final long OID_OFFSET = 1L << 31;

    private ViewRules() {}

    static SystemTable<?> pgRewrite() {
        return SystemTable.inPgCatalog("pg_rewrite", PG_REWRITE, CatalogObjects::storedQueries)
                .column("oid", OID, view -> oid(view.oid()))
                .constant("rulename", NAME, "_RETURN")
                .column("ev_class", OID, RelationInfo::oid)
                .constant("ev_type", CHAR, '1')
                .constant("ev_enabled", CHAR, 'O')
                .flags(true, "is_instead")
                .constant("ev_qual", PG_NODE_TREE, "<>")
                .column("ev_action", PG_NODE_TREE, view -> view.definition().sql())
                .build();
    }

    /// The catalog gives a rule no oid, so this derives one from its view.
    static long oid(int viewOid) {
        return viewOid + OID_OFFSET;
    }

    static Optional<RelationInfo.View> viewOf(CatalogObjects objects, long ruleOid) {
        return objects.storedQueries().filter(view -> oid(view.oid()) == ruleOid).findFirst();
    }
}
