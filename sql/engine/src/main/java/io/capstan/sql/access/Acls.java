package io.capstan.sql.access;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.schema.AclItem;
import io.capstan.sql.syntax.PrivilegeClass;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;

/// The arithmetic of lists of [AclItem]s. A list has one item for each pair of grantee and grantor,
/// in the order in which they were first granted.
public final class Acls {
    private Acls() {}

    /// Those of a new object.
    public static List<AclItem> initial(PrivilegeClass kind, String owner) {
        if (kind == PrivilegeClass.COLUMN) return List.of();
        var own = new AclItem(owner, owner, kind.all(), 0);
        return kind.ofPublic() == 0
                ? List.of(own)
                : List.of(new AclItem(AclItem.PUBLIC, owner, kind.ofPublic(), 0), own);
    }

    public static List<AclItem> plus(List<AclItem> items, AclItem added) {
        List<AclItem> result = new ArrayList<>(items);
        if (items.stream().noneMatch(item -> isSamePair(item, added))) result.add(added);
        result.replaceAll(item ->
                isSamePair(item, added)
                        ? new AclItem(
                                item.grantee(),
                                item.grantor(),
                                item.privileges() | added.privileges(),
                                item.options() | added.options())
                        : item);
        result.removeIf(item -> item.privileges() == 0);
        return List.copyOf(result);
    }

    /// Also takes what the grantee has passed on with a grant option that it no longer has.
    public static List<AclItem> minus(
            List<AclItem> items, AclItem taken, String owner, boolean cascade, RoleGraph graph) {
        List<AclItem> result = new ArrayList<>();
        int lost = 0;
        for (AclItem item : items) {
            if (!isSamePair(item, taken)) {
                result.add(item);
                continue;
            }
            lost = item.options() & taken.options();
            int left = item.privileges() & ~taken.privileges();
            if (left != 0)
                result.add(
                        new AclItem(item.grantee(), item.grantor(), left, item.options() & ~lost));
        }
        Set<String> inherited = graph.inherited(taken.grantee());
        if (!inherited.contains(owner)) lost &= ~options(result, inherited);
        else lost = 0;
        List<AclItem> rest = List.copyOf(result);
        for (AclItem item : result) {
            if (!item.grantor().equals(taken.grantee()) || (item.privileges() & lost) == 0)
                continue;
            if (!cascade)
                throw new SqlException(
                                SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
                                "dependent privileges exist")
                        .withHint("Use CASCADE to revoke them too.");
            rest =
                    minus(
                            rest,
                            new AclItem(item.grantee(), item.grantor(), lost, lost),
                            owner,
                            true,
                            graph);
        }
        return rest;
    }

    /// Refuses a grant option for the role from which the grantor has its own.
    public static void requireNoCircle(
            List<AclItem> items, AclItem added, String owner, RoleGraph graph) {
        Set<String> inherited = graph.inherited(added.grantor());
        if (added.options() == 0 || inherited.contains(owner)) return;
        List<AclItem> rest = items;
        for (AclItem item : items)
            if (item.grantee().equals(added.grantee()) && item.options() != 0)
                rest = minus(rest, item, owner, true, graph);
        if ((added.options() & ~options(rest, inherited)) != 0)
            throw new SqlException(
                    SqlState.INVALID_GRANT_OPERATION,
                    "grant options cannot be granted back to your own grantor");
    }

    public static List<AclItem> renamed(List<AclItem> items, String role, String newName) {
        List<AclItem> result = List.of();
        for (AclItem item : items)
            result =
                    plus(
                            result,
                            new AclItem(
                                    item.grantee().equals(role) ? newName : item.grantee(),
                                    item.grantor().equals(role) ? newName : item.grantor(),
                                    item.privileges(),
                                    item.options()));
        return result;
    }

    /// PostgreSQL sorts by the age of the roles, which is not known here. An owner is usually the
    /// oldest.
    public static List<AclItem> sorted(List<AclItem> items, String owner) {
        List<String> first = List.of(AclItem.PUBLIC, RoleGraph.FIRST, owner);
        return items.stream()
                .sorted(
                        Comparator.comparingInt((AclItem item) ->
                                        first.contains(item.grantee())
                                                ? first.indexOf(item.grantee())
                                                : first.size())
                                .thenComparing(AclItem::grantee))
                .toList();
    }

    public static int privileges(List<AclItem> items, Set<String> grantees) {
        int found = 0;
        for (AclItem item : items)
            if (grantees.contains(item.grantee())) found |= item.privileges();
        return found;
    }

    public static int options(List<AclItem> items, Set<String> grantees) {
        int found = 0;
        for (AclItem item : items) if (grantees.contains(item.grantee())) found |= item.options();
        return found;
    }

    private static boolean isSamePair(AclItem one, AclItem other) {
        return one.grantee().equals(other.grantee()) && one.grantor().equals(other.grantor());
    }
}
