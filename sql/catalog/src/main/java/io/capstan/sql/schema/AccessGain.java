package io.capstan.sql.schema;

import io.capstan.sql.syntax.SqlPrivilege;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.stream.Stream;

/// A change of a relation or schema after which some role may read more than before.
///
/// The gains of one object and commit are one entry of the catalog, which is never written again.
/// So a gain is later than a time exactly if its entry did not exist then, whatever the clocks say.
public record AccessGain(Kind kind, int number, String name) {
    /// Their names are stored.
    public enum Kind {
        /// The role `name` got SELECT or USAGE, on the column `number` or with 0 on the whole.
        GRANTED,
        /// Row-level security was switched off.
        UNPROTECTED,
        /// Other grants by name may cover it now.
        RENAMED,
        /// It has left the schema `number`.
        MOVED
    }

    private static final ObjectProperty PROPERTY = ObjectProperty.ACCESS_GAINS;
    private static final int READING = SqlPrivilege.bits("rU");

    public static AccessGain of(Kind kind) {
        return new AccessGain(kind, 0, "");
    }

    public static AccessGain of(AccessList list, AclItem item) {
        return new AccessGain(Kind.GRANTED, list.parentColumn(), item.grantee());
    }

    /// Those of the object whose entries did not exist at some time. `existed` tests their oids.
    public static List<AccessGain> since(SqlCatalog catalog, int objectOid, IntPredicate existed) {
        return PROPERTY.entries(catalog, objectOid).stream()
                .filter(entry -> !existed.test(entry.oid()))
                .flatMap(AccessGain::in)
                .toList();
    }

    /// What an object of both catalogs has gained. A new one has no past.
    public static List<AccessGain> between(SqlCatalog before, SqlCatalog after, int oid) {
        CatalogEntry old = before.entry(oid).orElse(null);
        CatalogEntry now = after.entry(oid).orElse(null);
        List<AccessGain> gains = new ArrayList<>();
        if (old instanceof SchemaDefinition was && now instanceof SchemaDefinition is) {
            if (!was.name().equals(is.name())) gains.add(of(Kind.RENAMED));
            if (AccessList.of(before, oid, 0).items() == null
                    && (oid == SchemaDefinition.PUBLIC.oid() || EarlierRules.areOn(before)))
                return gains; // It needed no grant.
        } else if (old instanceof RelationDefinition was && now instanceof RelationDefinition is) {
            if (!was.name().equals(is.name())) gains.add(of(Kind.RENAMED));
            if (was.schemaOid() != is.schemaOid())
                gains.add(new AccessGain(Kind.MOVED, was.schemaOid(), ""));
            if (RowSecurity.of(before, oid).isEnabled() && !RowSecurity.of(after, oid).isEnabled())
                gains.add(of(Kind.UNPROTECTED));
        } else return gains;
        Set<AccessGain> granted = grants(after, oid);
        granted.removeAll(grants(before, oid));
        gains.addAll(granted);
        return gains;
    }

    /// Adds the entry, and removes those whose gains are all repeated or revoked.
    public static SqlCatalog recorded(
            SqlCatalog catalog, int objectOid, List<AccessGain> gains, int entryOid) {
        Set<AccessGain> held = grants(catalog, objectOid);
        for (ObjectComment old : PROPERTY.entries(catalog, objectOid))
            if (in(old).allMatch(
                            gain ->
                                    gains.contains(gain)
                                            || (gain.kind == Kind.GRANTED && !held.contains(gain))))
                catalog = catalog.without(old.oid());
        return catalog.with(
                PROPERTY.entry(
                        entryOid,
                        objectOid,
                        gains.stream()
                                .map(gain -> gain.kind + " " + gain.number + " " + gain.name)
                                .toList()));
    }

    private static Stream<AccessGain> in(ObjectComment entry) {
        return entry.text()
                .lines()
                .map(line -> line.split(" ", 3))
                .map(parts ->
                        new AccessGain(
                                Kind.valueOf(parts[0]), Integer.parseInt(parts[1]), parts[2]));
    }

    private static Set<AccessGain> grants(SqlCatalog catalog, int oid) {
        Set<AccessGain> grants = new LinkedHashSet<>();
        for (AccessList list : catalog.childrenOf(AccessList.class, oid)) {
            if (list.items() != null) {
                for (AclItem item : list.items())
                    if ((item.privileges() & READING) != 0) grants.add(of(list, item));
            } else if (!list.ownerByName())
                grants.add(new AccessGain(Kind.GRANTED, 0, list.owner()));
        }
        return grants;
    }
}
