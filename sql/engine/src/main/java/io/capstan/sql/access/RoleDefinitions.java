package io.capstan.sql.access;

import io.capstan.core.access.Grant;
import io.capstan.core.access.Role;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.Roles;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.syntax.RoleName;
import io.capstan.sql.syntax.RoleStatement;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.TypeContext;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// CREATE, ALTER and COMMENT of roles, and their memberships: checks who may make the change, and
/// adds it to the transaction's [SessionRoles].
public record RoleDefinitions(SessionAccess access, TypeContext types, Consumer<Notice> notices) {
    public static final String CONNECTION_LIMIT = "connection limit";

    /// In microseconds, as a `timestamptz` holds them.
    public static final String VALID_UNTIL = "valid until";

    public static final String COMMENT = "comment";

    public void define(RoleStatement.Define define) {
        String role = define.creates() ? create(define) : alterable(define);
        define.options().forEach((option, value) -> set(role, option, value));
        String password = define.password();
        // An insecure cluster asks for no passwords, and so keeps none.
        if (password != null)
            access.roles()
                    .policy()
                    .ifPresent(policy ->
                            add(
                                    new RoleChange.SetPassword(
                                            role,
                                            password.isEmpty()
                                                    ? Optional.empty()
                                                    : Optional.of(policy.verifier(password)))));
        for (RoleName other : define.memberOf()) grant(access.resolve(other), role, false);
        for (RoleName admin : define.admins()) grant(role, access.resolve(admin), true);
        for (RoleName member : define.members()) grant(role, access.resolve(member), false);
    }

    private String create(RoleStatement.Define define) {
        String name = define.role().name();
        if (!access.isSuperuser()) {
            if (isOn(define, "superuser"))
                throw access.denial("must be superuser to create superusers");
            if (isOn(define, "replication"))
                throw access.denial("must be superuser to create replication users");
            if (isOn(define, "bypassrls"))
                throw access.denial("must be superuser to create bypassrls users");
            if (!managesRoles()) throw access.denial("permission denied to create role");
        }
        requireFreeName(name);
        add(new RoleChange.Create(name, isOn(define, "login")));
        return name;
    }

    void requireFreeName(String name) {
        if (name.startsWith("pg_"))
            throw reserved(name).withDetail("Role names starting with \"pg_\" are reserved.");
        if (graph().exists(graph().stored(name)))
            throw SqlErrors.of(SqlState.DUPLICATE_OBJECT, "role \"%s\" already exists", name);
    }

    static SqlException reserved(String name) {
        return SqlErrors.of(SqlState.RESERVED_NAME, "role name \"%s\" is reserved", name);
    }

    private String alterable(RoleStatement.Define define) {
        String role = access.resolve(define.role());
        if (RoleGraph.isPredefined(role))
            throw reserved(role).withDetail("Cannot alter reserved roles.");
        if (access.isSuperuser()) return role;
        if (graph().isSuperuser(role) || define.options().containsKey("superuser"))
            throw access.denial(
                    "must be superuser to alter superuser roles or change superuser attribute");
        if (graph().has(role, "replication") || define.options().containsKey("replication"))
            throw access.denial(
                    "must be superuser to alter replication roles or change replication attribute");
        if (define.options().containsKey("bypassrls"))
            throw access.denial("must be superuser to change bypassrls attribute");
        if (managesRoles()) return role;
        if (!define.options().isEmpty()
                || !define.members().isEmpty()
                || !role.equals(access.identity().role())) throw access.denial("permission denied");
        return role;
    }

    private void set(String role, String option, String value) {
        boolean on = Boolean.parseBoolean(value);
        if (role.equals(RoleGraph.FIRST) && on) return;
        switch (option) {
            case "login" -> {
                if (graph().canLogIn(role) != on) add(new RoleChange.SetLogin(role, on));
            }
            case "superuser" -> setSuperuser(role, on);
            case "inherit" -> setAttribute(role, Roles.NO_INHERIT, on ? null : "");
            case "sysid" -> notices.accept(Notice.of("SYSID can no longer be specified"));
            case VALID_UNTIL ->
                    setAttribute(
                            role,
                            option,
                            String.valueOf(TextFormat.parse(SqlType.TIMESTAMPTZ, value, types)));
            case CONNECTION_LIMIT -> {
                if (value.startsWith("-") && !value.equals("-1"))
                    throw SqlErrors.of(
                            SqlState.INVALID_PARAMETER_VALUE,
                            "invalid connection limit: %s",
                            value);
                setAttribute(
                        role,
                        option,
                        value.equals("-1")
                                ? null
                                : String.valueOf(TextFormat.parse(SqlType.INT4, value, types)));
            }
            default -> setAttribute(role, option, on ? "" : null);
        }
    }

    private void setSuperuser(String role, boolean on) {
        if (!on) setAttribute(role, Roles.SOLE_SUPERUSER, null);
        else if (!graph().isSuperuser(role) && !access.hasEarlierRules())
            setAttribute(role, Roles.SOLE_SUPERUSER, "");
        RoleChange change =
                on
                        ? new RoleChange.AddGrant(role, Grant.EVERYTHING)
                        : new RoleChange.RemoveExactGrant(role, Grant.EVERYTHING);
        add(change);
        if (!on)
            new RoleWarnings(List.of(), "").of(List.of(change), graph().roles()).forEach(notices);
    }

    public void comment(RoleStatement.Comment comment) {
        String role = graph().require(comment.name());
        if (graph().isSuperuser(role) && !access.isSuperuser())
            throw access.denial("must be superuser");
        if (!managesRoles()) throw access.denial("must have CREATEROLE privilege");
        setAttribute(role, COMMENT, Objects.equals(comment.text(), "") ? null : comment.text());
    }

    public void change(RoleStatement.Membership change) {
        List<String> members = change.members().stream().map(access::resolve).toList();
        for (RoleName name : change.roles()) {
            String role = access.resolve(name);
            for (String member : members) {
                if (change.grants()) grant(role, member, change.adminOption());
                else revoke(role, member, change.adminOption());
            }
        }
    }

    private void grant(String role, String member, boolean admin) {
        requireRightToGrant(role);
        if (role.equals(RoleGraph.DATABASE_OWNER))
            throw SqlErrors.of(
                    SqlState.INTERNAL_ERROR, "role \"%s\" cannot have explicit members", role);
        if (member.equals(RoleGraph.DATABASE_OWNER))
            throw SqlErrors.of(
                    SqlState.INTERNAL_ERROR, "role \"%s\" cannot be a member of any role", member);
        if (RoleGraph.isPredefined(member))
            throw SqlException.unsupported("a membership of a predefined role");
        if (graph().memberships(role).contains(member))
            throw SqlErrors.of(
                    SqlState.INVALID_GRANT_OPERATION,
                    "role \"%s\" is a member of role \"%s\"",
                    graph().shown(role),
                    graph().shown(member));
        if (graph().memberOf(member).contains(role)
                && (!admin || graph().hasAdminOption(member, role))) {
            notices.accept(
                    Notice.of(
                            SqlErrors.format(
                                    "role \"%s\" is already a member of role \"%s\"",
                                    graph().shown(member), graph().shown(role))));
            return;
        }
        if (graph().isSuperuser(role)
                && !graph().memberOf(member).contains(role)
                && !access.hasEarlierRules())
            setAttribute(member, Roles.PLAIN_MEMBER_OF + role, "");
        if (RoleGraph.isPredefined(role)) setAttribute(member, Roles.MEMBER_OF + role, "");
        else add(new RoleChange.AddMembership(/* role= */ member, /* memberOf= */ role));
        if (admin) setAttribute(member, Roles.ADMIN_OF + role, "");
    }

    private void revoke(String role, String member, boolean onlyAdmin) {
        requireRightToGrant(role);
        if (!graph().memberOf(member).contains(role)) {
            notices.accept(
                    Notice.warning(
                            SqlState.WARNING,
                            SqlErrors.format(
                                    "role \"%s\" is not a member of role \"%s\"",
                                    graph().shown(member), graph().shown(role))));
            return;
        }
        setAttribute(member, Roles.ADMIN_OF + role, null);
        if (onlyAdmin) return;
        if (RoleGraph.isPredefined(role)) setAttribute(member, Roles.MEMBER_OF + role, null);
        else add(new RoleChange.RemoveMembership(/* role= */ member, /* memberOf= */ role));
    }

    private void requireRightToGrant(String role) {
        if (access.isSuperuser()) return;
        if (graph().memberships(role).stream().anyMatch(graph()::isSuperuser))
            throw access.denial("must be superuser to alter superusers");
        if (!managesRoles() && !graph().isAdmin(access.identity().role(), role))
            throw access.denial("must have admin option on role \"" + role + '"');
    }

    public boolean managesRoles() {
        return access.isSuperuser() || graph().has(access.identity().role(), "createrole");
    }

    private void setAttribute(String role, String name, @Nullable String value) {
        if (!graph().attribute(role, name).equals(Optional.ofNullable(value)))
            add(new RoleChange.SetAttribute(role, name, Optional.ofNullable(value)));
    }

    private static boolean isOn(RoleStatement.Define define, String flag) {
        return Boolean.parseBoolean(define.options().get(flag));
    }

    private void add(RoleChange change) {
        access.changeRoles(List.of(change));
    }

    private RoleGraph graph() {
        return access.roles().graph();
    }

    /// Replaces the role by one with another name, and the same password, grants and members.
    public void rename(String role, String newName) {
        requireFreeName(newName);
        RoleGraph before = graph();
        Role old = before.roles().find(role).orElseThrow();
        add(new RoleChange.Create(newName, old.canLogIn()));
        add(new RoleChange.SetPassword(newName, old.password()));
        old.grants().forEach(grant -> add(new RoleChange.AddGrant(newName, grant)));
        old.memberOf().forEach(other -> add(new RoleChange.AddMembership(newName, other)));
        before.roles()
                .attributes(role)
                .forEach((name, value) -> setAttribute(newName, name, value));
        for (Role member : before.roles().all()) {
            if (!member.memberOf().contains(role)) continue;
            add(new RoleChange.AddMembership(member.name(), newName));
            for (String mark : List.of(Roles.ADMIN_OF, Roles.PLAIN_MEMBER_OF))
                if (before.attribute(member.name(), mark + role).isPresent())
                    setAttribute(member.name(), mark + newName, "");
        }
        add(new RoleChange.Drop(role, false));
    }
}
