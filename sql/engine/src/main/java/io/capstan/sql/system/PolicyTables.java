package io.capstan.sql.system;

import static io.capstan.sql.system.SystemTable.inPgCatalog;
import static io.capstan.sql.type.SqlType.BOOL;
import static io.capstan.sql.type.SqlType.CHAR;
import static io.capstan.sql.type.SqlType.NAME;
import static io.capstan.sql.type.SqlType.OID;
import static io.capstan.sql.type.SqlType.TEXT;

import io.capstan.sql.access.RoleGraph;
import io.capstan.sql.access.RowSecurityRules;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.schema.AclItem;
import io.capstan.sql.schema.RowPolicy;
import io.capstan.sql.syntax.SchemaObjectKind;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// `pg_policy`, `pg_policies` and `row_security_active`.
final class PolicyTables {
    private PolicyTables() {}

    static List<SystemTable<?>> all() {
        return List.of(pgPolicy(), pgPolicies());
    }

    static void register(FunctionRegistry registry) {
        registry.scalar("row_security_active(oid) bool", a -> isActive(a, a.int8(0)));
        registry.scalar(
                "row_security_active(text) bool",
                a ->
                        isActive(
                                a,
                                ObjectNames.oid(
                                        a.context().service(SystemSession.class),
                                        TypeKind.REGCLASS,
                                        a.text(0))));
    }

    private static boolean isActive(Arguments a, long tableOid) {
        return RowSecurityRules.limit(
                CatalogObjects.of(a.context()).session().access().rights(), (int) tableOid);
    }

    private static Stream<RowPolicy> policies(CatalogObjects objects) {
        return objects.entries(RowPolicy.class);
    }

    private static @Nullable String shown(
            CatalogObjects objects, RowPolicy policy, @Nullable String condition) {
        return condition == null
                ? null
                : new ShownNames(objects).in(objects.session().conditionText(policy, condition));
    }

    private static SystemTable<?> pgPolicy() {
        return inPgCatalog(
                        "pg_policy",
                        SchemaObjectKind.POLICY.systemTableOid(),
                        PolicyTables::policies)
                .column("oid", OID, RowPolicy::oid)
                .column("polname", NAME, RowPolicy::name)
                .column("polrelid", OID, RowPolicy::parentOid)
                .column("polcmd", CHAR, RowPolicy::command)
                .column("polpermissive", BOOL, RowPolicy::isPermissive)
                .column(
                        "polroles",
                        OID.array(),
                        row -> row.roles().stream().map(RoleGraph::oid).toList())
                .lookup(
                        "polqual",
                        SqlType.PG_NODE_TREE,
                        (objects, row) -> shown(objects, row, row.using()))
                .lookup(
                        "polwithcheck",
                        SqlType.PG_NODE_TREE,
                        (objects, row) -> shown(objects, row, row.check()))
                .build();
    }

    private static SystemTable<?> pgPolicies() {
        return inPgCatalog("pg_policies", 12_018, PolicyTables::policies)
                .lookup(
                        "schemaname",
                        NAME,
                        (objects, row) -> objects.table(row.parentOid()).schema().name())
                .lookup("tablename", NAME, (objects, row) -> objects.table(row.parentOid()).name())
                .column("policyname", NAME, RowPolicy::name)
                .column(
                        "permissive",
                        TEXT,
                        row -> row.isPermissive() ? "PERMISSIVE" : "RESTRICTIVE")
                .lookup(
                        "roles",
                        NAME.array(),
                        (objects, row) ->
                                row.roles().stream()
                                        .map(role ->
                                                role.equals(AclItem.PUBLIC)
                                                        ? "public"
                                                        : objects.session()
                                                                .access()
                                                                .roles()
                                                                .shown(role))
                                        .distinct()
                                        .sorted()
                                        .toList())
                .column("cmd", TEXT, row -> Objects.toString(row.privilege(), "ALL"))
                .lookup("qual", TEXT, (objects, row) -> shown(objects, row, row.using()))
                .lookup("with_check", TEXT, (objects, row) -> shown(objects, row, row.check()))
                .build();
    }
}
