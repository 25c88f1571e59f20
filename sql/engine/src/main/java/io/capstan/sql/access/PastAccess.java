package io.capstan.sql.access;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.relation.Need;
import io.capstan.sql.schema.EarlierRules;
import io.capstan.sql.schema.RelationDefinition;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.syntax.SqlPrivilege;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.transaction.SqlTransaction;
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

    void require(Need need) {
        if (need.relation() instanceof StoredTable table && !allows(need, table.definition()))
            throw denial(table.name());
    }

    private boolean allows(Need need, TableDefinition read) {
        Rights own = withDatabaseOfThen(access.rights());
        RelationDefinition table =
                own.catalog().object(RelationDefinition.class, read.oid()).orElse(read);
        boolean trustsFilters = isOfOpenTransaction || EarlierRules.areOn(own.catalog());
        Predicate<Rights> suffice =
                kept ->
                        new RelationRules(kept, access.roles().policy().isPresent())
                                .refusal(need)
                                .isEmpty();
        if (access.rights().administers(table)
                || rights().allow(own, table, trustsFilters, suffice)) return true;
        return trustsFilters
                && hasKeptView(own, need.viewOid())
                && rights().allow(own.of(access.identityIn(need.viewOid())), table, true, suffice);
    }

    private boolean hasKeptView(Rights own, int oid) {
        return own.catalog()
                .object(RelationDefinition.class, oid)
                .filter(view ->
                        !own.has(view, SqlPrivilege.SELECT)
                                || rights().allow(
                                                own,
                                                view,
                                                true,
                                                kept -> kept.has(view, SqlPrivilege.SELECT)))
                .isPresent();
    }

    /// CONNECT is no part of the catalog, and so has no gains.
    private Rights withDatabaseOfThen(Rights today) {
        return new Rights(today.who(), today.catalog(), today.database(), past::pastDatabaseAccess);
    }

    private SqlException denial(String table) {
        return access.denial("permission denied for the past of table " + table)
                .withDetail(
                        "That needs the right to read the table itself, without row-level security, ever since that time.")
                .withHint("You can " + PastRights.advice(access.user()) + ".");
    }
}
