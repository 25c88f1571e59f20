package io.capstan.sql.session;

import io.capstan.core.access.RoleChange;
import io.capstan.core.access.RoleTimes;
import io.capstan.core.format.Feature;
import io.capstan.sql.access.RoleDefinitions;
import io.capstan.sql.access.RoleGraph;
import io.capstan.sql.access.RoleMentions;
import io.capstan.sql.access.Securable;
import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.ddl.DdlStatements;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.layout.LargeObject;
import io.capstan.sql.schema.ObjectDescriptions;
import io.capstan.sql.syntax.AccessDdl;
import io.capstan.sql.syntax.RoleName;
import io.capstan.sql.syntax.RoleStatement;
import io.capstan.sql.table.transaction.DatabaseAccess;
import io.capstan.sql.table.transaction.StoredSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// The statements about roles. DROP ROLE looks into every database for what still names the role.
record RoleCommands(SessionContext context) {
    /// The detail of an error lists this many objects.
    private static final int MAX_LISTED = 100;

    void run(RoleStatement statement) {
        context.requireReadWrite(statement.command());

        var _ = access().roles().acknowledged();
        if (access().identity().inherited().isEmpty()) throw access().denial("permission denied");
        if (Revocations.include(statement)) context.state().noteRevocation();
        switch (statement) {
            case RoleStatement.Define define -> definitions().define(define);
            case RoleStatement.Membership change -> definitions().change(change);
            case RoleStatement.Comment comment -> definitions().comment(comment);
            case RoleStatement.Rename rename ->
                    rename(graph().require(rename.name()), rename.newName());
            case RoleStatement.Drop drop -> {
                if (!definitions().managesRoles())
                    throw access().denial("permission denied to drop role");
                drop.roles().forEach(role -> drop(role, drop.ifExists()));
            }
        }
    }

    /// CONNECTION LIMIT counts the role's SQL sessions on all nodes that answer. As in PostgreSQL,
    /// two logins at the same time may exceed it.
    void requireFreeConnection() {
        String login = access().roles().login();
        if (access().roles().isSuperuser(login)) return;
        int limit =
                graph().attribute(login, RoleDefinitions.CONNECTION_LIMIT)
                        .map(Integer::valueOf)
                        .orElse(-1);
        if (limit >= 0
                && context.directory().sessions(false, context.deadline(), _ -> {}).stream()
                                .filter(other -> other.user().equals(login))
                                .count()
                        >= limit)
            throw SqlErrors.of(
                    SqlState.TOO_MANY_CONNECTIONS, "too many connections for role \"%s\"", login);
    }

    private void drop(RoleName name, boolean ifExists) {
        if (name.kind() != RoleName.Kind.NAMED)
            throw new SqlException(
                    SqlState.INVALID_PARAMETER_VALUE,
                    "cannot use special role specifier in DROP ROLE");
        String role = graph().stored(name.name());
        if (!graph().exists(role)) {
            if (!ifExists) throw RoleGraph.undefined(name.name());
            context.settings()
                    .notice(
                            Notice.of(
                                    RoleGraph.undefined(name.name()).getMessage() + ", skipping"));
            new StoredSettingCommands(context).forgetRoles(List.of(name.name()));
            return;
        }
        requireUnusedBySession(name.name(), SqlState.OBJECT_IN_USE, "dropped");
        if (graph().isSuperuser(role) && !access().isSuperuser())
            throw access().denial("must be superuser to drop superusers");
        if (role.equals(RoleGraph.FIRST) || RoleGraph.isPredefined(role))
            throw SqlErrors.of(
                    SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
                    "cannot drop role %s because it is required by the database system",
                    name.name());
        if (context.state().isInBlock()) {
            var _ = context.transaction().lockCatalog();
        }
        List<String> uses = new ArrayList<>(usesInDatabases(role));
        uses.addAll(RoleMentions.describe(role, graph(), context.names().descriptions()));
        context.largeObjects().forEach(object -> addUse(role, object, "", uses));
        uses.addAll(usesElsewhere(role));
        requireNone(uses, role);
        access().changeRoles(List.of(new RoleChange.Drop(role, false)));
    }

    /// For the commit of a block, which has locked only the catalog of its own database.
    void requireUnusedElsewhere(String role) {
        requireNone(usesElsewhere(role), role);
    }

    private static void requireNone(List<String> uses, String role) {
        if (!uses.isEmpty())
            throw SqlErrors.of(
                            SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
                            "role \"%s\" cannot be dropped because some objects depend on it",
                            role)
                    .withDetail(uses.stream().limit(MAX_LISTED).collect(Collectors.joining("\n")));
    }

    private void rename(String role, String newName) {
        requireUnusedBySession(graph().shown(role), SqlState.FEATURE_NOT_SUPPORTED, "renamed");
        if (role.equals(RoleGraph.FIRST) || RoleGraph.isPredefined(role))
            throw SqlErrors.of(SqlState.RESERVED_NAME, "role name \"%s\" is reserved", role);
        if (graph().isSuperuser(role) && !access().isSuperuser())
            throw access().denial("must be superuser to rename superusers");
        if (!definitions().managesRoles())
            throw access().denial("permission denied to rename role");
        List<String> elsewhere = usesElsewhere(role);
        if (!elsewhere.isEmpty())
            throw SqlException.unsupported("renaming a role that other databases name")
                    .withDetail(String.join("\n", elsewhere));
        definitions().rename(role, newName);
        if (context.database().store().allows(Feature.RIGHTS_HISTORY))
            access().changeRoles(List.of(RoleTimes.renaming(role, newName)));
        var _ =
                DdlStatements.run(
                        new AccessDdl.RenameRole(role, newName),
                        context,
                        access(),
                        context.settings()::notice);
        for (StoredSettings place : StoredSettings.all(context.database().store())) {
            if (place.read(context.transaction()).stream()
                    .anyMatch(entry -> entry.role().equals(role)))
                place.change(
                        context.transaction(),
                        entries ->
                                entries.replaceAll(entry ->
                                        entry.role().equals(role)
                                                ? new StoredSettings.Entry(
                                                        newName, entry.name(), entry.value())
                                                : entry));
            String database = place.database();
            if (database != null && !use(role, database).isEmpty())
                new DatabaseAccess(database)
                        .change(
                                context.transaction(),
                                list -> RoleMentions.renamed(list, role, newName));
        }
    }

    private void requireUnusedBySession(String name, SqlState state, String verb) {
        boolean isCurrent = name.equals(access().user());
        boolean isOfSession =
                name.equals(access().sessionUser()) || name.equals(access().roles().login());
        if (isCurrent || isOfSession)
            throw new SqlException(
                    state,
                    (isOfSession && !(isCurrent && state == SqlState.OBJECT_IN_USE)
                                    ? "session"
                                    : "current")
                            + " user cannot be "
                            + verb);
    }

    private List<String> usesInDatabases(String role) {
        return databases().flatMap(name -> use(role, name).stream()).toList();
    }

    private List<String> use(String role, String database) {
        Securable object = access().database(database);
        if (object.owner().equals(role)) return List.of("owner of database " + database);
        return object.stored().names(role)
                ? List.of("privileges for database " + database)
                : List.of();
    }

    private List<String> usesElsewhere(String role) {
        List<String> lines = new ArrayList<>();
        for (String name :
                databases().filter(each -> !each.equals(context.database().name())).toList()) {
            int count =
                    RoleMentions.describe(
                                    role,
                                    graph(),
                                    new ObjectDescriptions(
                                            context.statement().newestCatalogOf(name), List.of()))
                            .size();
            if (count > 0)
                lines.add(count + (count == 1 ? " object" : " objects") + " in database " + name);
            context.largeObjects()
                    .forEachIn(name, object -> addUse(role, object, " in database " + name, lines));
        }
        return lines;
    }

    private static void addUse(String role, LargeObject object, String place, List<String> uses) {
        if (object.names(role) && uses.size() < MAX_LISTED)
            uses.add(
                    (object.access().owner().equals(role) ? "owner of" : "privileges for")
                            + " large object "
                            + object.oid()
                            + place);
    }

    private Stream<String> databases() {
        return KeyspaceNames.databases(context.database().store().keyspaces()).stream();
    }

    private RoleDefinitions definitions() {
        return new RoleDefinitions(access(), context.functions(), context.settings()::notice);
    }

    private RoleGraph graph() {
        return access().roles().graph();
    }

    private SessionAccess access() {
        return context.access();
    }
}
