package io.capstan.sql.access;

import io.capstan.core.access.Role;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.RoleTimes;
import io.capstan.core.access.Roles;
import io.capstan.core.format.Feature;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.roles.RoleEditor;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.SqlTransaction;
import io.capstan.sql.table.transaction.StoredRoles;
import io.capstan.sql.table.transaction.UndoLog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// The roles as one session sees them: those of the cluster, with the changes of its open
/// transaction. A [RoleCommit] hands these to the cluster.
public final class SessionRoles {
    /// With more changes in one transaction, a statement fails with 54000.
    private static final int MAX_PENDING = 100_000;

    private final @Nullable AccessPolicy policy;
    private final StoredRoles stored;
    private final String login;
    private final HybridTime loginCreated;
    private final List<RoleChange> pending = new ArrayList<>();

    /// When the roles were created that SET ROLE or SET SESSION AUTHORIZATION has named.
    private final Map<String, HybridTime> chosen = new TreeMap<>();

    /// The roles that the transaction may have made owners or grantees.
    private final Set<String> reliedOn = new TreeSet<>();

    private String firstName = RoleGraph.FIRST;

    private @Nullable Database database;
    private @Nullable Roles base;

    /// The last roles in which the session has found its user.
    private @Nullable Roles withUser;

    private @Nullable RoleGraph graph;

    public SessionRoles(Optional<AccessPolicy> policy, StoredRoles stored, String login) {
        this.policy = policy.orElse(null);
        this.stored = stored;
        this.login = login;
        loginCreated =
                policy.map(secure -> RoleTimes.created(secure.roles(), login))
                        .orElse(HybridTime.ZERO);
        withUser = policy.map(AccessPolicy::roles).filter(this::hasUser).orElse(null);
    }

    /// Call it first. `keyspaces` are all that exist.
    public void connect(Database connected, List<Keyspace> keyspaces) {
        database = connected;
        if (policy != null || login.equals(RoleGraph.FIRST)) return;
        Optional<Role> role = stored.forLogin(connected, keyspaces).find(login);
        if (role.isEmpty()) firstName = login;
        else if (!role.get().canLogIn())
            throw SqlErrors.of(
                    SqlState.INVALID_AUTHORIZATION_SPECIFICATION,
                    "role \"%s\" is not permitted to log in",
                    login);
    }

    public Optional<AccessPolicy> policy() {
        return Optional.ofNullable(policy);
    }

    /// The name with which the session has connected.
    public String login() {
        return login;
    }

    /// False while its user cannot log in, and for good once it is dropped.
    boolean hasLogin() {
        return policy == null
                || (graph().canLogIn(login)
                        && RoleTimes.created(graph().roles(), login).equals(loginCreated));
    }

    /// Ends the session of a dropped user, so that its pool does not keep it.
    void requireUser() {
        if (policy == null || withUser == null) return;
        Roles now = policy.roles();
        if (!now.equals(withUser) && !hasUser(now))
            throw SqlErrors.of(
                    SqlState.ADMIN_SHUTDOWN,
                    "terminating connection because role \"%s\" was dropped or renamed",
                    login);
        withUser = now;
    }

    private boolean hasUser(Roles roles) {
        return roles.find(login).isPresent()
                && RoleTimes.created(roles, login).equals(loginCreated);
    }

    /// The name by which the session knows the first superuser.
    public String firstName() {
        return firstName;
    }

    public String stored(String name) {
        return name.equals(firstName) ? RoleGraph.FIRST : name;
    }

    public String shown(String role) {
        return role.equals(RoleGraph.FIRST) ? firstName : role;
    }

    /// At most a second old. The instance stays the same for as long as the roles do.
    public RoleGraph graph() {
        return over(policy != null ? policy.roles() : stored.recent(database()));
    }

    /// For a statement that changes roles, which may follow one on another node at once.
    public RoleGraph acknowledged() {
        database().waitLimit().requireThread();
        if (policy != null) policy.catchUp(database().waitLimit());
        return newest();
    }

    /// The newest that can be had without a majority.
    public RoleGraph newest() {
        return over(policy != null ? policy.roles() : stored.newest(database()));
    }

    private RoleGraph over(Roles roles) {
        if (graph == null || !roles.equals(base)) {
            base = roles;
            graph = new RoleGraph(pending.isEmpty() ? roles : withPending(roles), firstName);
        }
        return graph;
    }

    /// A change that another session has made impossible is left out here, and fails the commit.
    private Roles withPending(Roles roles) {
        var editor = new RoleEditor(roles);
        pending.forEach(editor::apply);
        return editor.result();
    }

    public boolean isSuperuser(String name) {
        return stored(name).equals(RoleGraph.FIRST) || graph().isSuperuser(name);
    }

    /// The same without a read, for the end of a transaction.
    public boolean wasSuperuser(String name) {
        return stored(name).equals(RoleGraph.FIRST)
                || (base != null && new RoleGraph(base, firstName).isSuperuser(name));
    }

    /// For SET ROLE.
    public void requireMember(String sessionUser, String name) {
        if (name.equals(sessionUser)) return;
        if (!holding(
                roles ->
                        roles.exists(stored(name))
                                && roles.isMember(stored(sessionUser), stored(name)),
                name))
            throw SqlErrors.of(
                    SqlState.INSUFFICIENT_PRIVILEGE, "permission denied to set role \"%s\"", name);
        choose(name);
    }

    /// A role that the open transaction creates or renames has no time yet.
    private void choose(String name) {
        HybridTime created =
                pending.isEmpty()
                        ? RoleTimes.created(graph().roles(), stored(name))
                        : HybridTime.MAX;
        HybridTime before = chosen.put(stored(name), created);
        // The session may have lost its rights under this name.
        if (before != null && !before.equals(created)) graph = null;
    }

    /// False if the name that the session has chosen now belongs to another role.
    boolean mayRemain(String role) {
        HybridTime created = chosen.get(role);
        return created == null
                || created.equals(RoleTimes.created(graph().roles(), role))
                || (created.equals(HybridTime.MAX) && graph().isMember(stored(login), role));
    }

    void relyOn(String role) {
        if (!role.equals(RoleGraph.FIRST)) reliedOn.add(role);
    }

    /// For the commit of a schema change. A later role of the same name would get what it grants to
    /// a dropped one.
    public void requireNoneDropped() {
        beingDropped().forEach(reliedOn::remove);
        if (reliedOn.isEmpty()) return;
        RoleGraph newest = newest();
        for (String role : reliedOn)
            if (!newest.exists(role))
                throw SqlErrors.of(
                        SqlState.UNDEFINED_OBJECT, "role \"%s\" was concurrently dropped", role);
    }

    public void endTransaction() {
        reliedOn.clear();
    }

    /// The roles that the transaction will drop.
    public List<String> beingDropped() {
        return pending.stream()
                .filter(RoleChange.Drop.class::isInstance)
                .map(RoleChange::role)
                .filter(role -> !graph().exists(role))
                .toList();
    }

    /// For SET SESSION AUTHORIZATION.
    public void requireRightToBecome(String name) {
        if (!name.equals(login)
                && !holding(
                        roles -> roles.exists(stored(name)) && roles.isSuperuser(stored(login)),
                        name))
            throw SqlErrors.of(
                    SqlState.INSUFFICIENT_PRIVILEGE,
                    "permission denied to set session authorization \"%s\"",
                    name);
        if (!name.equals(login)) choose(name);
    }

    private boolean holding(Predicate<RoleGraph> rule, String name) {
        if (rule.test(graph()) || rule.test(newest())) return true;
        // A stale replica cannot tell that a role does not exist.
        if (policy == null
                && !graph().exists(stored(name))
                && rule.test(over(stored.confirmed(database())))) return true;
        if (graph().exists(stored(name))) return false;
        throw SqlErrors.of(SqlState.INVALID_PARAMETER_VALUE, "role \"%s\" does not exist", name);
    }

    void add(List<RoleChange> changes, UndoLog undo) {
        int before = pending.size();
        if (pending.size() + changes.size() > MAX_PENDING)
            throw SqlErrors.of(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "a transaction can make at most %s changes to roles",
                    MAX_PENDING);
        if (policy == null || changes.stream().anyMatch(RoleChange.SetAttribute.class::isInstance))
            database().store().require(Feature.SQL_OBJECTS, "this change of a role");
        graph = new RoleGraph(edited(graph().roles(), changes), firstName);
        pending.addAll(changes);
        undo.addChange(() -> keepFirst(before));
    }

    public boolean hasPending() {
        return !pending.isEmpty();
    }

    private void keepFirst(int count) {
        while (pending.size() > count) {
            if (pending.removeLast() instanceof RoleChange.Create created)
                reliedOn.remove(created.role());
            graph = null;
        }
    }

    /// Call it just before the transaction commits.
    public RoleCommit commit(SqlTransaction transaction, long sessionToken) {
        List<RoleChange> changes = List.copyOf(pending);
        Roles after = graph().roles();
        keepFirst(0);
        return policy == null
                ? RoleCommit.inRow(changes, stored, transaction)
                : RoleCommit.inCluster(
                        changes, undo(changes, after), policy, transaction, sessionToken);
    }

    private List<RoleChange> undo(List<RoleChange> changes, Roles after) {
        Roles before = Objects.requireNonNull(base);
        List<RoleChange> undo = new ArrayList<>(RoleDifference.between(after, before));
        if (database().store().allows(Feature.RIGHTS_HISTORY))
            undo.addAll(RoleTimes.restoring(before, after, changes));
        return undo;
    }

    static Roles edited(Roles roles, List<RoleChange> changes) {
        var editor = new RoleEditor(roles);
        for (RoleChange change : changes)
            editor.apply(change)
                    .ifPresent(refused -> {
                        throw new SqlException(stateOf(refused.code()), refused.message());
                    });
        return editor.result();
    }

    /// For the refusal of a change.
    public static SqlState stateOf(ErrorCode code) {
        return switch (code) {
            case PERMISSION_DENIED -> SqlState.INSUFFICIENT_PRIVILEGE;
            case UNKNOWN_ROLE -> SqlState.UNDEFINED_OBJECT;
            case ROLE_EXISTS -> SqlState.DUPLICATE_OBJECT;
            case MALFORMED, VALUE_TOO_LARGE -> SqlState.INVALID_PARAMETER_VALUE;
            default -> SqlState.CANNOT_CONNECT_NOW;
        };
    }

    private Database database() {
        return Objects.requireNonNull(database, "the session has not connected");
    }
}
