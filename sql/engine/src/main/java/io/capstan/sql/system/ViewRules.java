package io.capstan.sql.system;

import static io.capstan.sql.type.SqlType.CHAR;
import static io.capstan.sql.type.SqlType.NAME;
import static io.capstan.sql.type.SqlType.OID;
import static io.capstan.sql.type.SqlType.PG_NODE_TREE;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.plan.OutputColumn;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.regex.Pattern;

/// `pg_rewrite`. In PostgreSQL the query of a view is a rule, and it is the rule that depends on
/// tables. So `pg_dump` can create a view early, and give it its query after a primary key.
final class ViewRules {
    static final int PG_REWRITE = 2618;

    private static final long OID_OFFSET = 1L << 31;

    /// The places in SQL that need a backslash, or tools would see a list or a field there.
    private static final Pattern TREE_SYNTAX =
            Pattern.compile("(?<=\\()(?=[({},]|<>)|(?=:(targetList|resno|resorig))");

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
                .lookup("ev_action", PG_NODE_TREE, ViewRules::tree)
                .build();
    }

    /// Of PostgreSQL's tree of the query, only the part that says where each column comes from.
    /// Tools read it to find the keys of a view. Queries for release 0.3 search it for the SQL.
    private static String tree(CatalogObjects objects, RelationInfo.View view) {
        var targets = new StringJoiner(" ", "(", ")").setEmptyValue("<>");
        int number = 0;
        for (OutputColumn column : objects.session().viewColumns(view.definition()))
            targets.add(
                    SqlErrors.format(
                            "{TARGETENTRY :resno %s :resorigtbl %s :resorigcol %s :resjunk false}",
                            ++number,
                            Integer.toUnsignedLong(column.tableOid()),
                            column.columnNumber()));
        String sql =
                TREE_SYNTAX
                        .matcher(view.definition().sql())
                        .replaceAll("\\\\")
                        .replace("{", "\\{")
                        .replace("}", "\\}");
        return "({QUERY :sql " + sql + " :commandType 1 :targetList " + targets + "})";
    }

    /// The catalog gives a rule no oid, so this derives one from its view.
    static long oid(int viewOid) {
        return viewOid + OID_OFFSET;
    }

    static Optional<RelationInfo.View> viewOf(CatalogObjects objects, long ruleOid) {
        return objects.storedQuery(ruleOid - OID_OFFSET);
    }
}
