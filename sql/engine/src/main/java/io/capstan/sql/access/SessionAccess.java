package io.capstan.sql.access;

import io.capstan.core.access.RoleChange;
import io.capstan.sql.access.compat.EarlierGrants;
import io.capstan.sql.access.compat.EarlierOwners;
import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.FunctionDefinition;
import io.capstan.sql.function.UserRoutine;
import io.capstan.sql.relation.Need;
import io.capstan.sql.relation.View;
import io.capstan.sql.schema.AccessList;
import io.capstan.sql.schema.AclItem;
import io.capstan.sql.schema.CatalogEntry;
import io.capstan.sql.schema.SchemaDefinition;
import io.capstan.sql.schema.SequenceDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.ViewOptions;
import io.capstan.sql.syntax.Ddl;
import io.capstan.sql.syntax.RoleName;
import io.capstan.sql.syntax.SqlPrivilege;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.DatabaseAccess;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Knows as whom a session acts, and checks what its statements need. A superuser passes every
/// check without a look at the catalog.
///
/// | work | runs as |
/// | --- | --- |
/// | a statement, with its triggers, defaults and checks | [#user] |
/// | reading and writing through a view | [#identityIn] |
/// | a SECURITY DEFINER routine; the action of a foreign key | [#asOwnerOf] it, or of the child |
/// | a refresh, an index build, CHECK TABLE | the table's owner, [restricted][#maintain] |
public final class SessionAccess {
    private record UsablePath(Rights rights, List<String> whole, List<String> usable) {
        boolean isFor(Rights now, List<String> path) {
            return rights.equals(now) && whole.equals(path);
        }
    }

    private final SessionRoles roles;
    final AccessSession session;
    final RightsSource source;
    private final Supplier<AccessList> readsDatabaseAccess = this::databaseAccess;

    /// The owner of the innermost running SECURITY DEFINER routine.
    private @Nullable String definer;

    private boolean isRestricted;
    private boolean checksBuiltIns;
    private boolean auditsRefusals = true;
    private Identity identity = Identity.FIRST;
    private @Nullable RoleGraph graphOfIdentity;
    private @Nullable Rights rights;
    private @Nullable UsablePath usablePath;
    private @Nullable Rights rightsOfExecutable;
    private int executableOid;
    private @Nullable AccessList databaseAccess;

    public SessionAccess(SessionRoles roles, AccessSession session, RightsSource source) {
        this.source = source;
        this.roles = roles;
        this.session = session;
    }

    public SessionRoles roles() {
        return roles;
    }

    /// They take effect with the commit.
    public void changeRoles(List<RoleChange> changes) {
        roles.add(changes, source.transaction().undoLog());
    }

    /// `current_user`.
    public String user() {
        return definer != null ? roles.shown(definer) : session.chosenRole();
    }

    public String sessionUser() {
        return session.sessionUser();
    }

    /// That of `current_user`. The instance stays the same for as long as its rights do.
    public Identity identity() {
        String role = roles.stored(user());
        if (role.equals(RoleGraph.FIRST) && roles.stored(roles.login()).equals(role))
            return Identity.FIRST;
        RoleGraph graph = roles.graph();
        if (!graph.equals(graphOfIdentity) || !identity.role().equals(role)) {
            identity =
                    roles.hasLogin()
                                    && (!role.equals(roles.stored(session.chosenRole()))
                                            || roles.mayRemain(role))
                            ? Identity.of(role, graph)
                            : Identity.withoutRights(role);
            graphOfIdentity = graph;
        }
        return identity;
    }

    public Identity identityOf(String role) {
        return role.equals(RoleGraph.FIRST) ? Identity.FIRST : Identity.of(role, roles.graph());
    }

    public boolean isSuperuser() {
        return identity().isSuperuser();
    }

    /// Runs the work with the owner of a routine as `current_user`.
    public <T extends @Nullable Object> T asOwnerOf(int oid, Supplier<T> work) {
        return as(definerOf(oid).orElseGet(() -> roles.stored(user())), work);
    }

    public <T extends @Nullable Object> T as(String role, Supplier<T> work) {
        String outer = definer;
        definer = role;
        try {
            return work.get();
        } finally {
            definer = outer;
        }
    }

    /// For work that runs an owner's expressions, which must not get the rights of whoever asks for
    /// it. So they can leave nothing in the session that acts later.
    public <T> T maintain(int oid, Supplier<T> work) {
        boolean outer = isRestricted;
        isRestricted = true;
        try {
            return session.keepingSettings(() -> asOwnerOf(oid, work));
        } finally {
            isRestricted = outer;
        }
    }

    /// For an action whose effect on the session would outlast [#maintain].
    public void requireUnrestricted(String action) {
        if (isRestricted)
            throw denial("cannot " + action + " within security-restricted operation");
    }

    /// [#maintain] without a result.
    public void runAsOwnerOf(int oid, Runnable work) {
        var _ =
                maintain(
                        oid,
                        () -> {
                            work.run();
                            return oid;
                        });
    }

    /// Whether GRANT and REVOKE mean what they did before cluster version 12.
    public boolean grantsByName() {
        return session.grantsByName();
    }

    public boolean hasEarlierRules() {
        return source.transaction().schema().hasEarlierRules();
    }

    /// The role of OWNER TO. Under the earlier rules, a role that does not exist gives only a
    /// notice.
    public Optional<String> newOwner(RoleName name, Consumer<Notice> notices) {
        SqlException undefined = RoleGraph.undefined(name.name());
        if (name.kind() == RoleName.Kind.PUBLIC) throw undefined;
        Optional<String> role = find(name);
        if (role.isPresent()) return role;
        if (hasEarlierRules()) {
            notices.accept(Notice.of("the owner stays the same: " + undefined.getMessage()));
            return role;
        }
        // Without logins, the usual owners of dumps are names of the first superuser.
        if (roles().policy().isEmpty() && List.of("capstan", "postgres").contains(name.name()))
            return Optional.of(RoleGraph.FIRST);
        throw undefined.withHint(
                "Create the role first. To load a dump without its owners, use --no-owner.");
    }

    /// For the user of another session. Every name that is no role is a superuser of an insecure
    /// cluster.
    public boolean isSuperuserLogin(String name) {
        return roles.graph().exists(name) ? roles.isSuperuser(name) : roles.policy().isEmpty();
    }

    public boolean isInDefiner() {
        return definer != null;
    }

    /// Empty if the user's own rights apply. In a secure cluster, any user may have created an
    /// object that is older than owners.
    private Optional<String> definerOf(int oid) {
        AccessList list = AccessList.of(source.catalogOfRights(), oid, 0);
        return list.owner().equals(AccessList.NO_OWNER) && roles.policy().isPresent()
                ? Optional.empty()
                : Optional.of(Securable.ownerIn(list));
    }

    /// Whose rights count for the relations that a view names; for 0, those of the user.
    public Identity identityIn(int viewOid) {
        if (viewOid == 0
                || source.catalogOfRights().entry(viewOid).isEmpty()
                || ViewOptions.of(source.catalogOfRights(), viewOid).securityInvoker())
            return identity();
        return definerOf(viewOid).map(this::identityOf).orElseGet(this::identity);
    }

    /// Those of `current_user`.
    public Rights rights() {
        Identity who = identity();
        SqlCatalog catalog = source.catalogOfRights();
        if (rights == null || !rights.who().equals(who) || !rights.catalog().equals(catalog))
            rights = new Rights(who, catalog, database().name(), readsDatabaseAccess);
        return rights;
    }

    private Database database() {
        return source.database();
    }

    private AccessList databaseAccess() {
        if (databaseAccess == null) databaseAccess = database(database().name()).stored();
        return databaseAccess;
    }

    public Securable database(String name) {
        database().waitLimit().requireThread();
        return Securable.ofDatabase(name, new DatabaseAccess(name).read(source.transaction()));
    }

    public void requireRightToConnect(String database, AccessList list) {
        Identity who = identityOf(roles.stored(roles.login()));
        if (!new Rights(who, SqlCatalog.INITIAL, database, () -> list).mayConnect())
            throw denial("permission denied for database \"" + database + '"')
                    .withDetail("User does not have CONNECT privilege.");
    }

    /// For lists of databases, which must not fail because another one is down, or this node is cut
    /// off.
    public Securable databaseAtHand(String name) {
        return name.equals(database().name()) && database().levelAtHand() == null
                ? database(name)
                : Securable.ofDatabase(
                        name, new DatabaseAccess(name).readAtHand(database().store()));
    }

    /// Whether the user may see the statements and sessions of this one.
    public boolean seesActivityOf(String name) {
        return identity().hasPrivilegesOf(roles.stored(name))
                || identity().hasPrivilegesOf(RoleGraph.READ_ALL_STATS);
    }

    /// Forgets all that followed from the database's owner, which is no part of the catalog.
    public void beginStatement() {
        roles.requireUser();
        rightsOfExecutable = null;
        if (databaseAccess != null) usablePath = null;
        databaseAccess = null;
    }

    /// Requires each, unless `proof` is an earlier result for these needs that still holds.
    ///
    /// A proof is the instance of [#rights], which changes with the user, its roles and the
    /// catalog; for a superuser, its identity. There is none if more has a say: a view's owner, the
    /// database's owner, or a later catalog.
    @SuppressWarnings("ReferenceEquality")
    public @Nullable Object requireAll(List<Need> needs, @Nullable Object proof) {
        Identity who = identity();
        SqlCatalog later = who.isSuperuser() && onlyRead(needs) ? null : source.laterCatalog();
        Object now = later != null ? null : who.isSuperuser() ? who : rights();
        if (now != null && now == proof) {
            if (!who.isSuperuser()) needs.forEach(this::requirePast);
            return proof;
        }
        boolean usesView = false;
        for (Need need : needs) {
            require(need);
            if (later != null)
                new ChangesSinceSnapshot(source.transaction(), later).requireSame(need);

            usesView |= need.viewOid() != 0 || need.relation() instanceof View;
        }
        return usesView || databaseAccess != null ? null : now;
    }

    /// A superuser's queries, such as those of a dump, keep the definitions of their snapshot.
    private static boolean onlyRead(List<Need> needs) {
        for (int i = 0; i < needs.size(); i++) if (needs.get(i).writesOrLocks()) return false;
        return true;
    }

    /// Fails if the routine was replaced or dropped after the transaction's snapshot.
    public void requireCurrent(int routineOid) {
        SqlCatalog later = source.laterCatalog();
        if (later != null)
            new ChangesSinceSnapshot(source.transaction(), later).requireSame(routineOid);
    }

    public void require(Need need) {
        Identity who = identityIn(need.viewOid());
        if (who.isSuperuser()) {
            if (need.viewOid() != 0 && !isSuperuser()) requirePast(need);
            return;
        }
        require(need, who);
        requirePast(need);
    }

    private void requirePast(Need need) {
        PastAccess past = source.pastOf(need.relation());
        if (past != null) past.require(need);
    }

    /// Whether a call would pass the checks of the routine and of its body.
    public boolean mayRun(int routineOid, List<Need> needs, List<Integer> namedOids) {
        auditsRefusals = false;
        try {
            requireExecute(routineOid);
            namedOids.forEach(this::requireUsageFor);
            for (Need need : needs) {
                Identity who = identityIn(need.viewOid());
                if (!who.isSuperuser()) require(need, who);
                if (!isSuperuser()) requirePast(need);
            }
            return true;
        } catch (SqlException refusal) {
            if (refusal.state() != SqlState.INSUFFICIENT_PRIVILEGE
                    && refusal.state() != SqlState.SERIALIZATION_FAILURE) throw refusal;
            return false;
        } finally {
            auditsRefusals = true;
        }
    }

    private void require(Need need, Identity who) {
        require(need, rights().of(who));
        SqlCatalog later = source.laterCatalog();
        if (later != null && later.entry(need.relation().oid()).isPresent()) {
            require(need, rights().of(who).in(later));
            RowSecurityRules.requireSamePolicies(rights().of(who), later, need.relation());
        }
    }

    private void require(Need need, Rights held) {
        new RelationRules(held, roles.policy().isPresent())
                .refusal(need)
                .ifPresent(refusal -> {
                    throw audited(refusal);
                });
        if (need.bypassesPolicies() && RowSecurityRules.limit(held, need.relation().oid()))
            throw new RowSecurityRules(this).refusal(held, need);
    }

    private boolean isRevoked(CatalogEntry entry, int privileges) {
        SqlCatalog later = source.laterCatalog();
        return later != null
                && later.entry(entry.oid())
                        .filter(now -> !rights().in(later).hasAny(now, privileges))
                        .isPresent();
    }

    /// Fails unless the user has one of the privileges, such as EXECUTE of a routine or USAGE of a
    /// type.
    public void require(CatalogEntry entry, int privileges) {
        if (isSuperuser()
                || (rights().hasAny(entry, privileges) && !isRevoked(entry, privileges))
                || EarlierOwners.isUnownedTemporary(
                        rights(), entry.oid(), roles.policy().isPresent())) return;
        if (entry instanceof SequenceDefinition sequence
                && roles.policy().isPresent()
                && new EarlierGrants(rights()).drawFrom(sequence)) return;
        throw audited(Securable.of(rights().catalog(), entry).orElseThrow().denial());
    }

    /// A query may call one routine for each row, so the last answer is kept.
    @SuppressWarnings("ReferenceEquality")
    public void requireExecute(int routineOid) {
        requireCurrent(routineOid);
        if (isSuperuser() || (routineOid == executableOid && rights() == rightsOfExecutable))
            return;
        rights().catalog()
                .entry(routineOid)
                .ifPresent(routine -> require(routine, SqlPrivilege.EXECUTE.bit()));
        executableOid = routineOid;
        rightsOfExecutable = rights();
    }

    /// Calls of built-in functions are checked once the session has seen privileges on any.
    public void noteCatalog(SqlCatalog catalog) {
        checksBuiltIns |= BuiltInFunctions.haveEntries(catalog);
    }

    public void requireExecute(FunctionDefinition function) {
        if (!checksBuiltIns
                || function.isOperator()
                || function.body() instanceof UserRoutine.Body
                || isSuperuser()) return;
        SqlCatalog catalog = source.newestKnownCatalog();
        CatalogEntry entry = BuiltInFunctions.entry(catalog, function.signature()).orElse(null);
        if (entry == null) return;
        Securable object = Securable.of(catalog, entry).orElseThrow();
        if (!new Rights(identity(), catalog, database().name(), readsDatabaseAccess)
                .isListed(object, SqlPrivilege.EXECUTE.bit())) throw audited(object.denial());
    }

    /// For an object that a statement has named with its schema.
    public void requireUsage(int schemaOid) {
        if (isSuperuser()) return;
        rights().catalog()
                .object(SchemaDefinition.class, schemaOid)
                .filter(schema -> !rights().mayUse(schema))
                .ifPresent(schema -> require(schema, SqlPrivilege.USAGE.bit()));
    }

    public void requireUsageFor(int oid) {
        if (!isSuperuser())
            rights().catalog().entry(oid).map(EditRules::schemaOid).ifPresent(this::requireUsage);
    }

    /// For the objects that a definition or an expression of a routine names. As in the search
    /// path, [EarlierGrants] can stand in for USAGE of their schemas.
    public void requireReachable(List<Integer> oids) {
        if (oids.isEmpty() || isSuperuser()) return;
        Rights now = rights();
        for (int oid : oids)
            now.catalog()
                    .entry(oid)
                    .flatMap(entry ->
                            now.catalog()
                                    .object(SchemaDefinition.class, EditRules.schemaOid(entry)))
                    .filter(schema -> !reaches(now, schema))
                    .ifPresent(schema -> requireUsage(schema.oid()));
    }

    private boolean reaches(Rights held, SchemaDefinition schema) {
        return held.mayUse(schema)
                || (roles.policy().isPresent() && new EarlierGrants(held).reachAnyIn(schema));
    }

    /// The search path without the schemas that the user may not use.
    public List<String> usable(List<String> searchPath) {
        if (isSuperuser()) return searchPath;
        Rights now = rights();
        if (usablePath == null || !usablePath.isFor(now, searchPath))
            usablePath =
                    new UsablePath(
                            now,
                            searchPath,
                            searchPath.stream()
                                    .filter(name ->
                                            now.catalog()
                                                    .schema(name)
                                                    .map(schema -> reaches(now, schema))
                                                    .orElse(true))
                                    .toList());
        return usablePath.usable();
    }

    /// The detail of a violated constraint shows values of a row, so only those get it who could
    /// read them.
    public void hideValuesIn(SqlException error) {
        if ((error.row() != null || error.state().isConstraintViolation()) && !isSuperuser())
            new VisibleValues(rights()).hideOthersIn(error);
    }

    /// For statistics, which show values of the rows.
    public boolean seesAllValues(TableDefinition table, int column) {
        return new VisibleValues(rights()).include(table, column);
    }

    public void requireOwner(CatalogEntry entry) {
        if (!isSuperuser() && !rights().administers(entry))
            throw audited(Securable.of(rights().catalog(), entry).orElseThrow().notOwner());
    }

    public void requireDatabaseOwner(String name) {
        if (!ownsDatabase(name)) throw audited(database(name).notOwner());
    }

    public boolean ownsDatabase(String name) {
        return isSuperuser() || rights().administersDatabase(database(name));
    }

    public void requireRightToCheckpoint() {
        if (!identity().hasPrivilegesOf("pg_checkpoint"))
            throw denial("must be superuser or have privileges of pg_checkpoint to do CHECKPOINT");
    }

    /// For OWNER TO and its like.
    public boolean isMemberOf(String role) {
        return isSuperuser()
                || roles.graph().isMember(identity().role(), role)
                || rights().actsAs(role);
    }

    public void requireMemberOf(String role) {
        if (!isMemberOf(role)) throw denial("must be member of role \"" + roles.shown(role) + '"');
    }

    /// The stored name of a role that exists, or [AclItem#PUBLIC].
    public String resolveOrPublic(RoleName name) {
        return name.kind() == RoleName.Kind.PUBLIC ? AclItem.PUBLIC : resolve(name);
    }

    /// The stored name of a role that exists.
    public String resolve(RoleName name) {
        return find(name).orElseThrow(() -> RoleGraph.undefined(name.name()));
    }

    public Optional<String> find(RoleName name) {
        Optional<String> found = lookUp(name);
        found.ifPresent(roles::relyOn);
        return found;
    }

    private Optional<String> lookUp(RoleName name) {
        return switch (name.kind()) {
            case CURRENT_USER -> Optional.of(roles.stored(user()));
            case SESSION_USER -> Optional.of(roles.stored(sessionUser()));
            case NAMED, PUBLIC ->
                    Optional.of(roles.stored(name.name()))
                            .filter(role ->
                                    role.equals(RoleGraph.FIRST)
                                            || roles.graph().exists(role)
                                            || roles.acknowledged().exists(role));
        };
    }

    /// Checks before the catalog is locked, so that not everybody can hold that lock, and again
    /// with the catalog that the statement then changes.
    public void requireFor(Ddl statement, String command) {
        roles.relyOn(roles.stored(user()));
        if (roles.policy().isEmpty() && isSuperuser()) return;
        var _ = new StatementRules(this, source.names()).check(statement);
        var _ = source.transaction().lockCatalog();
        List<String> names = new StatementRules(this, source.names()).check(statement);
        audit((command + " " + String.join(", ", names)).strip());
    }

    /// For a statement that is first tried as one that changes only temporary objects.
    public void requireForTemporary(Ddl statement) {
        boolean creates =
                statement instanceof Ddl.CreateView
                        || statement instanceof Ddl.CreateTable
                        || statement instanceof Ddl.CreateTableAs
                        || statement instanceof Ddl.CreateSequence;
        if (!creates && !isSuperuser()) {
            var _ = new StatementRules(this, source.names()).check(statement);
        }
    }

    /// For a statement that changes the shards of a table, and nothing in the catalog.
    public void auditSplit(String command, TableDefinition table) {
        if (roles.policy().isPresent())
            audit(command + " " + rights().names().ofEntry(table).orElse(table.name()));
    }

    public void audit(String change) {
        roles.policy().ifPresent(policy -> policy.auditSchemaChange(change));
    }

    public SqlException denial(String message) {
        return audited(new SqlException(SqlState.INSUFFICIENT_PRIVILEGE, message));
    }

    /// A thread would meet the event loop's refusal again, so only a thread records it.
    public SqlException audited(SqlException refusal) {
        if (!auditsRefusals) return refusal;
        database().waitLimit().requireThread();
        roles.policy().ifPresent(policy -> policy.auditRefusal(refusal.getMessage()));
        return refusal;
    }
}
