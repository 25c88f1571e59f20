package io.capstan.sql.access;

import io.capstan.sql.schema.AccessList;
import io.capstan.sql.schema.AclItem;
import io.capstan.sql.schema.DefaultPrivileges;
import io.capstan.sql.schema.ObjectDescriptions;
import io.capstan.sql.schema.RowPolicy;
import io.capstan.sql.schema.SchemaObject;
import io.capstan.sql.syntax.PrivilegeClass;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/// The entries of a catalog that name a role.
public final class RoleMentions {
    private RoleMentions() {}

    /// What keeps the role from being dropped, in PostgreSQL's words.
    public static List<String> describe(String role, RoleGraph graph, ObjectDescriptions names) {
        List<SchemaObject> objects = new ArrayList<>(names.catalog().objects());
        objects.sort(
                Comparator.comparingInt(object ->
                        object instanceof AccessList ? object.parentOid() : object.oid()));
        List<String> lines = new ArrayList<>();
        for (SchemaObject object : objects) {
            if (object instanceof AccessList list && list.owner().equals(role))
                lines.add("owner of " + names.of(list));
            else if (object instanceof AccessList list
                    && list.names(role)
                    && !Securable.ownerOf(names.catalog(), list.parentOid()).equals(role))
                lines.add("privileges for " + names.of(list));
            else if (object instanceof RowPolicy policy && policy.roles().contains(role))
                lines.add("target of " + names.of(policy));
            else if (object instanceof DefaultPrivileges defaults
                    && !renamed(object, role, "").equals(object))
                lines.add(
                        (defaults.role().equals(role) ? "owner of " : "privileges for ")
                                + describe(defaults, graph, names));
        }
        return lines;
    }

    private static String describe(
            DefaultPrivileges defaults, RoleGraph graph, ObjectDescriptions names) {
        PrivilegeClass kind = defaults.privilegeClass();
        return "default privileges on new "
                + (kind == PrivilegeClass.TABLE ? "relation" : kind.noun())
                + "s belonging to role "
                + graph.shown(defaults.role())
                + (defaults.parentOid() == 0 ? "" : " in " + names.of(defaults.parentOid(), 0));
    }

    public static SchemaObject renamed(SchemaObject object, String role, String newName) {
        return switch (object) {
            case AccessList list -> renamed(list, role, newName);
            case DefaultPrivileges defaults ->
                    new DefaultPrivileges(
                            defaults.oid(),
                            defaults.role().equals(role) ? newName : defaults.role(),
                            defaults.parentOid(),
                            defaults.code(),
                            Acls.renamed(defaults.items(), role, newName));
            case RowPolicy policy ->
                    policy.withRoles(
                            policy.roles().stream()
                                    .map(each -> each.equals(role) ? newName : each)
                                    .toList());
            default -> object;
        };
    }

    public static AccessList renamed(AccessList list, String role, String newName) {
        return list.withOwner(
                        list.owner().equals(role) ? newName : list.owner(), list.ownerByName())
                .withItems(list.items() == null ? null : Acls.renamed(list.items(), role, newName));
    }

    /// The entry without the role's privileges; empty if nothing is left of it. Owners stay.
    public static Optional<SchemaObject> without(
            SchemaObject object, String role, RoleGraph graph) {
        return switch (object) {
            case AccessList list ->
                    Optional.<SchemaObject>of(withoutPrivilegesOf(list, role, graph))
                            .filter(rest ->
                                    list.parentColumn() == 0
                                            || !Objects.equals(
                                                    ((AccessList) rest).items(), List.of()));
            case DefaultPrivileges defaults -> {
                List<AclItem> items =
                        defaults.items().stream().filter(item -> !item.names(role)).toList();
                boolean isUsual =
                        items.equals(
                                defaults.parentOid() == 0
                                        ? Acls.initial(defaults.privilegeClass(), defaults.role())
                                        : List.of());
                yield defaults.role().equals(role) || isUsual
                        ? Optional.empty()
                        : Optional.of(
                                new DefaultPrivileges(
                                        defaults.oid(),
                                        defaults.role(),
                                        defaults.parentOid(),
                                        defaults.code(),
                                        items));
            }
            case RowPolicy policy ->
                    Optional.of(policy.roles().stream().filter(each -> !each.equals(role)).toList())
                            .filter(rest -> !rest.isEmpty())
                            .map(policy::withRoles);
            default -> Optional.of(object);
        };
    }

    public static AccessList withoutPrivilegesOf(AccessList list, String role, RoleGraph graph) {
        List<AclItem> items = list.items();
        if (items == null || list.owner().equals(role)) return list;
        for (AclItem item : List.copyOf(items))
            if (item.names(role))
                items = Acls.minus(items, item, Securable.ownerIn(list), true, graph);
        return list.withItems(items);
    }
}
