package io.capstan.sql.schema;

import io.capstan.sql.schema.compat.EarlierRules;
import io.capstan.sql.syntax.SqlPrivilege;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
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
        /// It has got a parent.
        ATTACHED,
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
                .flatMap(gain -> gain.underAllNames(RoleRename.since(catalog, existed)))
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
            if (was instanceof TableDefinition alone
                    && is instanceof TableDefinition child
                    && !alone.traits().parentOids().containsAll(child.traits().parentOids()))
                gains.add(of(Kind.ATTACHED));
            if (was.schemaOid() != is.schemaOid())
                gains.add(new AccessGain(Kind.MOVED, was.schemaOid(), ""));
            if (RowSecurity.of(before, oid).isEnabled() && !RowSecurity.of(after, oid).isEnabled())
                gains.add(of(Kind.UNPROTECTED));
        } else return gains;
        Set<AccessGain> granted = grants(after, oid);
        Stream<AccessGain> had = grants(before, oid).stream();
        for (RoleRename rename : RoleRename.since(after, entry -> before.entry(entry).isPresent()))
            had =
                    had.filter(gain -> !gain.name.equals(rename.to()))
                            .map(gain ->
                                    gain.name.equals(rename.from()) ? gain.to(rename.to()) : gain);
        had.forEach(granted::remove);
        gains.addAll(granted);
        return gains;
    }

    /// What a relation or schema gains when `saved` replaces `present`, and what it had gained
    /// between the two. Of a dropped one, nobody knows who could read it last.
    public static List<AccessGain> ofRestore(SqlCatalog present, SqlCatalog saved, int oid) {
        Set<AccessGain> gains = new LinkedHashSet<>(between(present, saved, oid));
        gains.addAll(since(present, oid, entry -> saved.entry(entry).equals(present.entry(entry))));
        if (present.entry(oid).isEmpty()
                && saved.childrenOf(AccessList.class, oid).stream()
                        .anyMatch(list -> list.items() != null)) gains.addAll(grants(saved, oid));
        return List.copyOf(gains);
    }

    /// Adds the entry, and removes those whose gains are all repeated or revoked.
    public static SqlCatalog recorded(
            SqlCatalog catalog, int objectOid, List<AccessGain> gains, int entryOid) {
        Set<AccessGain> held = grants(catalog, objectOid);
        List<RoleRename> renames = RoleRename.since(catalog, _ -> false);
        for (ObjectComment old : PROPERTY.entries(catalog, objectOid))
            if (in(old).allMatch(
                            gain ->
                                    gain.underAllNames(renames)
                                            .allMatch(each ->
                                                    gains.contains(each)
                                                            || (each.kind == Kind.GRANTED
                                                                    && !held.contains(each)))))
                catalog = catalog.without(old.oid());
        return catalog.with(
                PROPERTY.entry(
                        entryOid,
                        objectOid,
                        gains.stream()
                                .map(gain -> gain.kind + " " + gain.number + " " + gain.name)
                                .toList()));
    }

    private AccessGain to(String role) {
        return new AccessGain(kind, number, role);
    }

    /// With every name that its role may have got since.
    private Stream<AccessGain> underAllNames(List<RoleRename> renames) {
        Set<String> names = new TreeSet<>(List.of(name));
        for (RoleRename rename : renames) if (names.contains(rename.from())) names.add(rename.to());
        return names.stream().map(this::to);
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
