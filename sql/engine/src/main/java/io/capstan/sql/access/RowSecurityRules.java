package io.capstan.sql.access;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Parser;
import io.capstan.sql.parser.PolicyText;
import io.capstan.sql.relation.BaseTable;
import io.capstan.sql.relation.Bindings;
import io.capstan.sql.relation.Namespace;
import io.capstan.sql.relation.Need;
import io.capstan.sql.relation.Relation;
import io.capstan.sql.relation.RowPolicies;
import io.capstan.sql.schema.ObjectProperty;
import io.capstan.sql.schema.RowPolicy;
import io.capstan.sql.schema.RowSecurity;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TemporaryParts;
import io.capstan.sql.syntax.SqlPrivilege;
import io.capstan.sql.table.PolicyNamespace;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Decides to whom the policies of a table apply: to all but superusers, roles with BYPASSRLS and,
/// without FORCE, those who administer the table.
public record RowSecurityRules(SessionAccess access) {
    /// All on which the policies that apply to a statement depend.
    private record Key(Rights rights, RoleGraph graph, boolean isOn) {}

    public static boolean limit(Rights rights, int tableOid) {
        if (rights.who().bypassesRowSecurity()) return false;
        RowSecurity security = RowSecurity.of(rights.catalog(), tableOid);
        return security.isEnabled()
                && (security.isForced() || !rights.administers(rights.catalog().table(tableOid)));
    }

    /// Later policies may name what the transaction's snapshot lacks, so it must start again.
    static void requireSamePolicies(Rights rights, SqlCatalog later, Relation table) {
        int oid = table.oid();
        if (!limit(rights.in(later), oid)
                || (limit(rights, oid)
                        && TemporaryParts.of(later, oid)
                                .equals(TemporaryParts.of(rights.catalog(), oid))
                        && later.childrenOf(RowPolicy.class, oid)
                                .equals(rights.catalog().childrenOf(RowPolicy.class, oid)))) return;
        throw SqlErrors.of(
                SqlState.SERIALIZATION_FAILURE,
                "could not serialize access due to a change of the policies of \"%s\"",
                table.name());
    }

    /// Null if the table has no row-level security.
    public @Nullable Object key(int tableOid) {
        SqlCatalog catalog = access.source.catalogOfRights();
        if (!catalog.hasObjects() || !RowSecurity.of(catalog, tableOid).isEnabled()) return null;
        return new Key(access.rights(), access.roles().graph(), access.session.isRowSecurityOn());
    }

    public Optional<RowPolicies> policiesOf(BaseTable table, int viewOid) {
        Rights rights = access.rights().of(access.identityIn(viewOid));
        if (!limit(rights, table.oid())) return Optional.empty();
        if (!access.session.isRowSecurityOn()) throw affected(rights, table);
        access.source
                .transaction()
                .database()
                .waitLimit()
                .requireThread(); // to plan what a policy hides
        access.source.namesOfRights().requireWhole(table.oid(), TemporaryParts::hasPolicies);
        var names =
                new PolicyNamespace(
                        access.source.namesOfRights().withoutSearchPath(),
                        viewOid == 0 ? Need.IN_POLICY : viewOid);
        List<RowPolicies.Policy> policies =
                rights.catalog().childrenOf(RowPolicy.class, table.oid()).stream()
                        .filter(policy -> policy.roles().stream().anyMatch(rights::actsAs))
                        .sorted(Comparator.comparing(RowPolicy::name))
                        .map(policy ->
                                new RowPolicies.Policy(
                                        policy.name(),
                                        policy.isPermissive(),
                                        policy.privilege(),
                                        parse(
                                                policy.using(),
                                                ObjectProperty.BINDINGS.bindings(
                                                        rights.catalog(), policy.oid()),
                                                names),
                                        parse(
                                                policy.check(),
                                                ObjectProperty.INPUT_BINDINGS.bindings(
                                                        rights.catalog(), policy.oid()),
                                                names),
                                        PolicyText.hasSubquery(
                                                policy.using() + " " + policy.check())))
                        .toList();
        return Optional.of(new RowPolicies(policies));
    }

    private static RowPolicies.@Nullable Condition parse(
            @Nullable String sql, Bindings bindings, Namespace names) {
        return sql == null
                ? null
                : new RowPolicies.Condition(
                        Parser.parseExpression(sql), names.forStoredText(bindings));
    }

    /// For a statement that cannot apply policies.
    SqlException refusal(Rights rights, Need need) {
        if (need.privileges() != SqlPrivilege.INSERT.bit() || !access.session.isRowSecurityOn())
            return affected(rights, need.relation());
        return new SqlException(
                        SqlState.FEATURE_NOT_SUPPORTED,
                        "COPY FROM not supported with row-level security")
                .withHint("Use INSERT statements instead.");
    }

    private static SqlException affected(Rights rights, Relation table) {
        SqlException error =
                SqlErrors.of(
                        SqlState.INSUFFICIENT_PRIVILEGE,
                        "query would be affected by row-level security policy for table \"%s\"",
                        table.name());
        return rights.administers(rights.catalog().table(table.oid()))
                ? error.withHint(
                        "To disable the policy for the table's owner, use ALTER TABLE NO FORCE ROW LEVEL SECURITY.")
                : error;
    }
}
