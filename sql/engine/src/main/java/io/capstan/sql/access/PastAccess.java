package io.capstan.sql.access;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.relation.Need;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.RoleRename;
import io.capstan.sql.schema.RoutineDefinition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.compat.EarlierRules;
import io.capstan.sql.syntax.SqlPrivilege;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.transaction.SqlTransaction;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Applies the [PastRights] to what a session reads through a transaction of the past.
///
/// Old rows may pass a view or a policy that hides them today. So the user must be able to read the
/// table itself, unless the snapshot is that of an open transaction, or the earlier rules are on.
public record PastAccess(SessionAccess access, SqlTransaction past, boolean isOfOpenTransaction) {
    public PastRights rights() {
        return new PastRights(
                access.roles().graph().roles(),
                past.pastTime(),
                oid -> past.catalog().entry(oid).isPresent());
    }

    public void requireFeed(Rights today, TableDefinition table) {
        if (!rights().mayFollow(withDatabaseOfThen(today), table.oid())) throw denial(table.name());
    }

    /// A SECURITY DEFINER routine reads an imported snapshot with its owner's rights. Who lacks
    /// EXECUTE today too has come through a trigger.
    public void requireExecute(int oid) {
        RoutineDefinition routine =
                past.catalog().object(RoutineDefinition.class, oid).orElse(null);
        if (routine == null || !routine.options().isSecurityDefiner()) return;
        Rights own = access.rights();
        if (!PastRights.readsAllHistory(own.who())
                && own.has(routine, SqlPrivilege.EXECUTE)
                && !own.of(rights().kept(own.who()))
                        .in(past.catalog())
                        .has(routine, SqlPrivilege.EXECUTE))
            throw access.denial("permission denied for function " + routine.name())
                    .withDetail("It was granted after the snapshot.");
    }

    void require(Need need) {
        Rights own = withDatabaseOfThen(access.rights());
        Optional<RelationDefinition> today =
                own.catalog().object(RelationDefinition.class, need.relation().oid());
        if (need.relation() instanceof StoredTable table) {
            if (!allows(own, need, today.orElse(table.definition()))) throw denial(table.name());
            if (table.hasDescendants() && today.orElse(null) instanceof TableDefinition parent)
                requireDetached(
                        access.rights().of(access.identityIn(need.viewOid())), table, parent);
        } else if (trustsFilters() && today.isPresent() && !allows(own, need, today.get()))
            throw denial(need.relation().name());
    }

    /// A grant on the parent no longer covers a table that has left it. The rows of a dropped one
    /// count as deleted.
    private void requireDetached(Rights today, StoredTable read, TableDefinition parent) {
        if (today.administers(parent)) return;
        Set<Integer> left = new TreeSet<>();
        read.tree().withRows().forEach(table -> left.add(table.oid()));
        today.catalog().withDescendants(parent).forEach(table -> left.remove(table.oid()));
        var whole = new FeedRights(today);
        for (int oid : left)
            if (today.catalog().entry(oid).isPresent()
                    && (!whole.maySelect(oid) || whole.isLimitedByPolicies(oid)))
                throw access.denial(
                                "permission denied for table " + today.catalog().table(oid).name())
                        .withDetail("It was a part of " + parent.name() + " at that time.");
    }

    private boolean trustsFilters() {
        return isOfOpenTransaction || EarlierRules.areOn(access.rights().catalog());
    }

    /// The owner of the view that names the relation can stand in, because that view has a need of
    /// its own.
    private boolean allows(Rights own, Need need, RelationDefinition relation) {
        Predicate<Rights> suffice =
                kept ->
                        new RelationRules(kept, access.roles().policy().isPresent())
                                .refusal(need)
                                .isEmpty();
        if (access.rights().administers(relation)
                || rights().allow(own, relation, trustsFilters(), suffice)
                || rights().mayFollowParent(own, relation.oid())) return true;
        return trustsFilters()
                && rights().allow(
                                own.of(access.identityIn(need.viewOid())), relation, true, suffice);
    }

    /// CONNECT is no part of the catalog, and so has no gains.
    private Rights withDatabaseOfThen(Rights today) {
        return new Rights(
                today.who(),
                today.catalog(),
                today.database(),
                () -> {
                    AccessList list = past.pastDatabaseAccess();
                    for (RoleRename rename : RoleRename.since(today.catalog(), rights().existed()))
                        list = RoleMentions.renamed(list, rename.from(), rename.to());
                    return list;
                });
    }

    private SqlException denial(String table) {
        return access.denial("permission denied for the past of table " + table)
                .withDetail(
                        "That needs the right to read the table itself, without row-level security, ever since that time.")
                .withHint("You can " + PastRights.advice(access.user()) + ".");
    }
}
