package io.capstan.sql.access;

import io.capstan.core.access.Grant;
import io.capstan.core.access.Permissions;
import io.capstan.core.access.Privilege;
import io.capstan.core.access.RoleTimes;
import io.capstan.core.access.Roles;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.AccessGain;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.function.Predicate;

/// Decides who may read the rows of an earlier time: for AS OF SYSTEM TIME, imported snapshots,
/// feeds, sinks, and reads on the native port. Callers have checked today's rights.
///
/// A role reads the past with those of today's rights that it has had without a break since then.
/// Whoever administers a table, or has [RoleGraph#READ_ALL_HISTORY], reads all its past.
///
/// @param existed whether the catalog had the entry with this oid at the `time`
public record PastRights(Roles roles, HybridTime time, IntPredicate existed) {
    public static boolean readsAllHistory(Identity who) {
        return who.hasPrivilegesOf(RoleGraph.READ_ALL_HISTORY);
    }

    public static String advice(String role) {
        return "read from a later time, or have a superuser run: GRANT "
                + RoleGraph.READ_ALL_HISTORY
                + " TO "
                + Identifiers.quote(role);
    }

    public static String denial(String user, String table) {
        return "user "
                + user
                + " has not had the right to read "
                + table
                + " ever since that time; start a new feed, resync the sink, "
                + advice(user);
    }

    /// The grants with which a user reads a key-value table as it was at a time.
    public static Permissions byName(Roles roles, String user, String table, HybridTime time) {
        Identity today = Identity.of(user, new RoleGraph(roles, RoleGraph.FIRST));
        return today.byName().include(Grant.on(Privilege.ADMINISTER, table))
                ? today.byName()
                : new PastRights(roles, time, _ -> true).kept(today).byName();
    }

    public Identity kept(Identity today) {
        return readsAllHistory(today)
                ? today
                : Identity.of(
                        today.role(),
                        new RoleGraph(
                                RoleTimes.keptSince(roles, today.role(), time), RoleGraph.FIRST));
    }

    public boolean mayFollow(Rights today, int tableOid) {
        return allow(
                        today,
                        today.catalog().table(tableOid),
                        false,
                        kept -> new FeedRights(kept).maySelect(tableOid))
                || mayFollowParent(today, tableOid);
    }

    /// Whether a parent has shown the table's whole rows ever since.
    boolean mayFollowParent(Rights today, int oid) {
        SqlCatalog catalog = today.catalog();
        return catalog.entry(oid).orElse(null) instanceof TableDefinition table
                && !AccessGain.since(catalog, oid, existed)
                        .contains(AccessGain.of(AccessGain.Kind.ATTACHED))
                && table.traits().parentOids().stream()
                        .anyMatch(parent ->
                                catalog.table(parent).columns().size() == table.columns().size()
                                        && mayFollow(today, parent));
    }

    /// `appliesPolicies`: whether it is enough that today's policies filter the old rows.
    boolean allow(
            Rights today,
            RelationDefinition relation,
            boolean appliesPolicies,
            Predicate<Rights> suffice) {
        if (readsAllHistory(today.who()) || today.administers(relation)) return true;
        List<AccessGain> gains = AccessGain.since(today.catalog(), relation.oid(), existed);
        Rights kept =
                withoutLaterGrants(
                        withoutLaterGrants(
                                today.of(keptFor(today, relation, gains)), relation.oid()),
                        relation.schemaOid());
        if (RowSecurityRules.limit(kept, relation.oid())
                && !(appliesPolicies && RowSecurityRules.limit(today, relation.oid())))
            return false;
        return kept.mayConnect()
                && suffice.test(kept)
                && gains.stream().noneMatch(gain -> hasOpened(gain, kept));
    }

    private boolean hasOpened(AccessGain gain, Rights kept) {
        return switch (gain.kind()) {
            case GRANTED, RENAMED, ATTACHED -> false;
            case UNPROTECTED -> !kept.who().bypassesRowSecurity();
            case MOVED ->
                    kept.catalog()
                            .object(SchemaDefinition.class, gain.number())
                            .filter(withoutLaterGrants(kept, gain.number())::mayUse)
                            .isEmpty();
        };
    }

    /// After a rename, only the grants by name count that cover every name which it may have had.
    private Identity keptFor(Rights today, RelationDefinition relation, List<AccessGain> gains) {
        Identity who = kept(today.who());
        AccessGain renamed = AccessGain.of(AccessGain.Kind.RENAMED);
        boolean hasOtherSchema =
                gains.stream().anyMatch(gain -> gain.kind() == AccessGain.Kind.MOVED)
                        || AccessGain.since(today.catalog(), relation.schemaOid(), existed)
                                .contains(renamed);
        if (!hasOtherSchema && !gains.contains(renamed)) return who;
        Grant needed =
                Grant.on(
                        Privilege.READ,
                        hasOtherSchema
                                ? GrantNames.allIn(today.database())
                                : today.names()
                                        .ofSchema(
                                                today.catalog()
                                                        .schema(relation.schemaOid())
                                                        .name()));
        return who.byName().include(needed)
                ? who
                : new Identity(
                        who.role(),
                        false,
                        who.bypassesRowSecurity(),
                        who.inherited(),
                        new Permissions(List.of()));
    }

    private Rights withoutLaterGrants(Rights rights, int oid) {
        SqlCatalog catalog = rights.catalog();
        List<AccessGain> gains = AccessGain.since(catalog, oid, existed);
        if (gains.isEmpty()) return rights;
        for (AccessList list : rights.catalog().childrenOf(AccessList.class, oid))
            if (list.items() != null)
                catalog =
                        catalog.with(
                                list.withItems(
                                        list.items().stream()
                                                .filter(item ->
                                                        !gains.contains(AccessGain.of(list, item)))
                                                .toList()));
        return rights.in(catalog);
    }
}
