package io.capstan.server.security;

import static io.capstan.core.access.Privilege.ADMINISTER;
import static io.capstan.core.access.Privilege.CREATE;
import static io.capstan.core.access.Privilege.READ;
import static io.capstan.core.access.Privilege.WRITE;

import io.capstan.client.gateway.GatewayDescription;
import io.capstan.client.gateway.GatewayKind;
import io.capstan.client.net.security.SessionTransactionIds;
import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Permissions;
import io.capstan.core.access.Privilege;
import io.capstan.core.access.RoleChange;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.catalog.TableFence;
import io.capstan.core.catalog.VersionHold;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.GatewayTables;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.StatisticsRequest.ReadSize;
import io.capstan.core.request.AdminOperation.StatisticsRequest.ReadStatistics;
import io.capstan.core.request.Command;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.FeedPoll;
import io.capstan.core.request.FeedSpan;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.ServiceCall;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.KeyRead;
import io.capstan.core.transaction.PageRead;
import io.capstan.core.transaction.ReadTime;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.kernel.program.Deadline;
import io.capstan.kernel.program.Partitions;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.router.CopyGate;
import io.capstan.sql.access.PastRights;
import java.util.List;
import java.util.Optional;

/// Checks one request against a user's permissions. The switches name every kind of request, so a
/// new kind does not compile until it has a rule here.
final class RequestRules {
    /// Ends the check.
    private static final class Denied extends RuntimeException {
        private static final long serialVersionUID = 1L;

        final transient Refusal refusal;

        Denied(ErrorCode code, String message) {
            this(new Refusal(code, message));
        }

        Denied(Refusal refusal) {
            super(refusal.message(), null, false, false);
            this.refusal = refusal;
        }
    }

    private static final TableId NO_TABLE = new TableId(0);

    /// Every node keeps all holds in memory. Beyond so many, only administrators and SQL add one.
    private static final int MAX_HOLDS = 1_024;

    private final String user;
    private final Permissions permissions;
    private final Catalog catalog;
    private final Request request;
    private final SqlFeedGrants sqlFeeds;
    private final RoleCache roles;

    /// The caller has checked that the request has the id of its session.
    RequestRules(
            String user,
            Permissions permissions,
            Catalog catalog,
            Request request,
            SqlFeedGrants sqlFeeds,
            RoleCache roles) {
        this.roles = roles;
        this.sqlFeeds = sqlFeeds;
        this.request = request;
        this.user = user;
        this.permissions = permissions;
        this.catalog = catalog;
    }

    Optional<Refusal> refusal() {
        try {
            if (!permissions.include(Grant.EVERYTHING)) check();
            return Optional.empty();
        } catch (Denied denied) {
            return Optional.of(denied.refusal);
        }
    }

    /// The rule for the envelopes `SESSION_KEY` and `ROSTER`, which serve only to read and write
    /// rows. They get no refusal; the request that follows them does.
    static Optional<String> attestationDenial(
            String user, Permissions permissions, String table, boolean isOwnSession) {
        if (!isOwnSession)
            return Optional.of("the key has the id of another session; use your own");
        return permissions.includeSomeKeys(READ, table) || permissions.includeSomeKeys(WRITE, table)
                ? Optional.empty()
                : Optional.of(Permissions.denial(user, Grant.on(READ, table)));
    }

    private void check() {
        switch (request.operation()) {
            case Query query when isOpenCatalogRead(target(), query) -> {}
            case Query query -> {
                TableEntry table = table(target());
                query(table, query);
                requirePast(table, query);
            }
            case Command command
                    when target().equals(TableId.SYSTEM) && VersionHold.isChangeOfHolds(command) ->
                    command.writes().forEach(this::changeHold);
            case Command command
                    when target().equals(TableId.SYSTEM) && TableFence.isChange(command) ->
                    require(Grant.EVERYTHING);
            case Command command -> command(table(target()), command);
            case CommitRequest commit -> commit(commit);
            case AdminOperation operation -> administer(operation);
            // The code that answers decides, because it depends on who owns the saga or job.
            case ServiceCall _ -> {}
        }
    }

    /// Clients need the catalog to find tables and nodes.
    private static boolean isOpenCatalogRead(TableId table, Query query) {
        return table.equals(TableId.SYSTEM)
                && ((query instanceof Query.Get get
                                && get.keys().stream()
                                        .noneMatch(key ->
                                                key.equals(CatalogKeys.ROLES)
                                                        || key.startsWith(StandingJob.PREFIX)))
                        || (query instanceof Query.Scan scan
                                && scan.from().compareTo(CatalogKeys.ROLES) > 0));
    }

    /// Whoever may read tables may hold their versions, as a backup does.
    private void changeHold(Mutation write) {
        Optional<VersionHold> before = catalog.row(write.key()).flatMap(VersionHold::decode);
        before.ifPresent(this::requireReadOf);
        if (!(write instanceof Mutation.Put put)) return;
        VersionHold hold = VersionHold.decode(put.value()).orElseThrow();
        requireReadOf(hold);
        if (before.isPresent()) return;
        hold.tables().forEach(this::table);
        if (catalog.versionHolds().size() >= MAX_HOLDS)
            throw new Denied(
                    ErrorCode.OVERLOADED,
                    MAX_HOLDS + " readers hold old versions already; retry when one has ended");
    }

    /// A table that has been dropped since needs no grant.
    private void requireReadOf(VersionHold hold) {
        if (hold.tables().isEmpty()) require(Grant.on(READ, "*"));
        for (TableId id : hold.tables())
            catalog.table(id).ifPresent(table -> require(Grant.on(READ, table.name())));
    }

    private void query(TableEntry table, Query query) {
        switch (query) {
            case Query.Get get -> get.keys().forEach(key -> require(READ, table, key));
            case Query.Scan scan -> requireRange(table, scan.from(), scan.until());
            case Query.Slice slice -> requireRange(table, slice.head(), slice.head().prefixEnd());
            case Query.Program(ProgramCall call, int _) ->
                    requireRange(table, call.keys().from(), call.keys().until());
            case FeedPoll poll -> follow(table, poll.keys());
            case Query.Digest _, TransactionQuery.ListActivity _ ->
                    require(Grant.on(READ, table.name()));
            case TransactionQuery.Read read -> read(table, read);
            case TransactionQuery.RenewLocks renew -> {
                requireOwn(renew.attempt());
                requireSomeKeys(table);
            }
            // A user who has just lost its grants should still release its locks.
            case TransactionQuery.ReleaseLocks release -> requireOwn(release.attempt());
            case TransactionQuery.UnlockKeys unlock -> requireOwn(unlock.attempt());
            case TransactionQuery.WeakenLocks weaken -> requireOwn(weaken.remaining().attempt());
            case TransactionQuery.PassQueue pass -> requireOwn(pass.attempt());
            case TransactionQuery.HandOverLocks _, TransactionQuery.FindFreshTime _ ->
                    require(Grant.EVERYTHING);
            // A client does not know which shard decided its transaction, and asks all.
            case TransactionQuery.FindOutcome _ -> {}
        }
    }

    private void requirePast(TableEntry table, Query query) {
        Permissions kept = roles.forPast(user, permissions, table.name(), earliestTime(table));
        if (kept.equals(permissions)) return;
        try {
            new RequestRules(user, kept, catalog, request, sqlFeeds, roles).query(table, query);
        } catch (Denied denied) {
            throw denied.refusal.code() == ErrorCode.PERMISSION_DENIED
                    ? new Denied(ErrorCode.PERMISSION_DENIED, PastRights.denial(user, table.name()))
                    : denied;
        }
    }

    /// The earliest time whose rows the request asks for. A feed without one order shows only
    /// present rows.
    private HybridTime earliestTime(TableEntry table) {
        if (request.operation() instanceof FeedPoll poll
                && catalog.protocol(table).has(Trait.ONE_ORDER))
            return poll.spans().stream()
                    .map(FeedSpan::time)
                    .filter(time -> !time.equals(HybridTime.ZERO))
                    .reduce(HybridTime.MAX, HybridTime::min);
        if (request.operation() instanceof TransactionQuery.Read read
                && (read.time().isExact() || read.time().choice() == ReadTime.Choice.UNCERTAIN))
            return read.time().time();
        return request.operation() instanceof Query.Digest digest ? digest.at() : HybridTime.MAX;
    }

    private void follow(TableEntry table, KeyRange keys) {
        if (permissions.include(Grant.on(READ, table.name()))
                || !sqlFeeds.decides(table.name(), keys)) {
            requireRange(table, keys.from(), keys.until());
            return;
        }
        Optional<Refusal> refusal =
                sqlFeeds.refusal(user, permissions, table.name(), keys, earliestTime(table));
        if (refusal.isPresent()) throw new Denied(refusal.get());
    }

    private void read(TableEntry table, TransactionQuery.Read read) {
        read.lock().ifPresent(lock -> requireOwn(lock.attempt()));
        read.staged().ifPresent(staged -> requireOwn(staged.attempt()));
        // Only SQL sends these, which checks its own privileges.
        if (read.extra().isPresent()) require(Grant.EVERYTHING);
        if (read.lock().filter(lock -> lock.mode().isExclusive()).isPresent()) {
            if (read.target() instanceof RowsToRead.Keys keys)
                keys.keys().forEach(key -> require(WRITE, table, key));
            else require(Grant.on(WRITE, table.name()));
        }
        switch (read.target()) {
            case RowsToRead.Keys keys ->
                    keys.keys().forEach(key -> readKey(table, key, read.lock().isPresent()));
            case RowsToRead.Page page -> {
                requireRange(table, page.keys().from(), page.keys().until());
                requireRange(table, page.start(), page.keys().until());
            }
            case RowsToRead.Part part -> {
                requireRange(table, part.keys().from(), part.keys().until());
                part.partners().forEach(keys -> requireRange(table, keys.from(), keys.until()));
            }
            case RowsToRead.Recheck recheck ->
                    rows(table, new ReadWriteSet(recheck.keys(), recheck.pages(), List.of()));
        }
    }

    /// Whoever may follow a SQL table may read the chunks of its large values.
    private void readKey(TableEntry table, Bytes key, boolean locks) {
        SqlFeedGrants.rowsOfChunk(key)
                .filter(rows ->
                        !locks
                                && !permissions.include(new Grant(READ, table.name(), key))
                                && sqlFeeds.decides(table.name(), rows))
                .ifPresentOrElse(rows -> follow(table, rows), () -> require(READ, table, key));
    }

    private void command(TableEntry table, Command command) {
        for (Mutation write : command.writes()) require(WRITE, table, write.key());
        switch (command) {
            // A failed condition returns the row.
            case Command.ConditionalWrite write ->
                    write.conditions().forEach(each -> require(READ, table, each.key()));
            case Command.EvaluatedWrite _ -> {}
            case Command.Program program -> program(table, program.call().keys());
            // Like FindOutcome, it goes to the shards of all tables.
            case TransactionCommand.Abort abort -> {
                requireOwn(abort.attempt());
                if (!permissions.includeSomeTable(WRITE)) require(Grant.on(WRITE, table.name()));
            }
            case Command.Merge _,
                    TransactionCommand.Prepare _,
                    TransactionCommand.Stage _,
                    TransactionCommand.Commit _,
                    TransactionCommand.Finish _,
                    TransactionCommand.Complete _,
                    TransactionCommand.Elect _,
                    TransactionCommand.PreDecide _ ->
                    require(Grant.EVERYTHING);
        }
    }

    /// A program may read and write any of its keys. Only a grant's prefix that they all share
    /// counts.
    private void program(TableEntry table, KeyRange keys) {
        Bytes shared = keys.commonPrefix();
        require(READ, table, shared);
        require(WRITE, table, shared);
    }

    private void commit(CommitRequest commit) {
        requireOwn(commit.attempt());
        for (CommitRequest.TablePart part : commit.tables()) rows(table(part.table()), part.rows());
        if (commit.clearsUntil().isPresent())
            for (CommitRequest.TablePart part : commit.tables())
                require(WRITE, table(part.table()), Bytes.EMPTY);
        for (ShardId shard : commit.preparedShards()) requireSomeKeys(table(tableOf(shard)));
    }

    private void rows(TableEntry table, ReadWriteSet rows) {
        for (KeyRead read : rows.keyReads()) require(READ, table, read.key());
        for (PageRead page : rows.pageReads())
            requireRange(table, page.keys().from(), page.keys().until());
        for (Mutation write : rows.writes()) require(WRITE, table, write.key());
    }

    private void administer(AdminOperation operation) {
        switch (operation) {
            case AdminOperation.CreateTable create ->
                    require(
                            GatewayTables.outsideGateway(
                                    Grant.on(CREATE, create.name()), create.policy()));
            case AdminOperation.CreateGrowingTable create -> administer(create.table());
            case AdminOperation.CreatePlacedTable create -> administer(create.table());
            case AdminOperation.CreateDirectoryTable create -> administer(create.placed());
            case AdminOperation.DirectoryChange change ->
                    require(Grant.on(ADMINISTER, table(change.table()).name()));
            case AdminOperation.PlaceTable place -> require(Grant.on(ADMINISTER, place.name()));
            case AdminOperation.AlterTable alter -> require(Grant.on(ADMINISTER, alter.name()));
            case AdminOperation.CopyTable copy -> require(Grant.on(ADMINISTER, copy.name()));
            case AdminOperation.DropTable drop -> require(Grant.on(ADMINISTER, drop.name()));
            case AdminOperation.BoundsRequest bounds ->
                    require(Grant.on(ADMINISTER, table(bounds.table()).name()));
            case ReadStatistics read -> statistics(read);
            case ReadSize size -> size(size);

            case AdminOperation.ChangeRoles roles
                    when setsOwnPassword(roles.changes()) && request.fields().isEmpty() -> {}
            case AdminOperation.ChangeRoles _,
                    AdminOperation.SagaRequest _,
                    AdminOperation.ChangeMembers _,
                    AdminOperation.BoundsStep _,
                    AdminOperation.JobOperation _,
                    AdminOperation.DropTableWithId _,
                    AdminOperation.RenameTables _,
                    AdminOperation.TransferLeadership _,
                    AdminOperation.ReplaceNode _,
                    AdminOperation.RemoveNode _,
                    AdminOperation.RaiseVersion _ ->
                    require(Grant.EVERYTHING);
        }
    }

    /// Keys are data, so a grant for monitoring does not show them.
    private void statistics(ReadStatistics read) {
        Optional<Grant> rows = read.table().map(id -> Grant.on(READ, nameOf(id)));
        if (read.withKeys()) require(rows.orElse(Grant.on(READ, Grant.ALL_TABLES)));
        else if (!permissions.include(Grant.MONITORING)) require(rows.orElse(Grant.MONITORING));
    }

    private String nameOf(TableId id) {
        return id.equals(TableId.SYSTEM) ? Grant.MONITORING.tables() : table(id).name();
    }

    /// The sizes of narrow ranges tell which keys exist.
    private void size(ReadSize size) {
        TableEntry table = table(size.table());
        requireSomeKeys(table);
        size.ranges().forEach(range -> requireRange(table, range.from(), range.until()));
    }

    private boolean setsOwnPassword(List<RoleChange> changes) {
        return changes.size() == 1
                && changes.getFirst() instanceof RoleChange.SetPassword set
                && set.role().equals(user);
    }

    /// A page of a hash table ends at any row, and its continuation contains that row's key.
    private void requireRange(TableEntry table, Bytes from, Bytes until) {
        Grant whole = Grant.on(READ, table.name());
        if (!permissions.includeRange(table.name(), from, until) || table.gateway().isPresent())
            require(whole);
        if (table.policy().partitioning() != Partitioning.RANGE && !permissions.include(whole))
            throw new Denied(
                    ErrorCode.PERMISSION_DENIED,
                    "a grant with a prefix allows scans only with partitioning=range: "
                            + Permissions.denial(user, whole));
    }

    private void requireOwn(Attempt attempt) {
        if (!SessionTransactionIds.belongsTo(request.id().client(), attempt.transaction()))
            throw new Denied(
                    ErrorCode.PERMISSION_DENIED,
                    "transaction "
                            + attempt.transaction()
                            + " belongs to another session; an administrator of all tables can"
                            + " settle it with: capstan txn show "
                            + attempt.transaction());
    }

    private void requireSomeKeys(TableEntry table) {
        if (!permissions.includeSomeKeys(READ, table.name())
                && !permissions.includeSomeKeys(WRITE, table.name()))
            require(Grant.on(READ, table.name()));
    }

    private void require(Privilege privilege, TableEntry table, Bytes key) {
        // A deadline runs a program on its whole partition.
        boolean isDeadline =
                privilege == WRITE
                        && catalog.protocol(table).keepsPrefixes()
                        && Deadline.isKey(key);
        require(new Grant(privilege, table.name(), isDeadline ? Partitions.prefixOf(key) : key));
    }

    private void require(Grant asked) {
        Grant needed =
                catalog.table(asked.tables())
                        .map(table -> outsideGateway(asked, table))
                        .orElse(asked);
        if (!permissions.include(needed))
            throw new Denied(ErrorCode.PERMISSION_DENIED, Permissions.denial(user, needed));
    }

    /// Only a reader of all tables, such as a backup, passes a gateway's own access lists.
    private static Grant outsideGateway(Grant asked, TableEntry table) {
        return asked.privilege() == READ
                        && TableProtocol.of(table.policy()).keepsPrefixes()
                        && GatewayKind.keeping(table.name(), true)
                                .filter(GatewayDescription::hasOwnAccessLists)
                                .isPresent()
                ? Grant.on(READ, Grant.ALL_TABLES)
                : GatewayTables.outsideGateway(asked, table.policy());
    }

    /// The router goes by the shard and the coordinator by the table, so the two must agree.
    private TableId target() {
        if (request.shard().isNone()) return request.table();
        TableId table = tableOf(request.shard());
        if (request.table().equals(table) || request.table().equals(NO_TABLE)) return table;
        throw new Denied(
                ErrorCode.PERMISSION_DENIED,
                "shard "
                        + request.shard()
                        + " is not of table "
                        + request.table()
                        + "; leave the shard out");
    }

    private TableId tableOf(ShardId shard) {
        ShardId successor = catalog.successor(shard);
        return catalog.shard(successor)
                .orElseThrow(() -> unknown("shard " + shard, catalog.isDropped(successor)))
                .table();
    }

    private TableEntry table(TableId id) {
        if (id.equals(TableId.SYSTEM)) require(Grant.EVERYTHING);
        Optional<Refusal> replaced = new CopyGate(catalog).replaced(id);
        if (replaced.isPresent()) throw new Denied(replaced.get());
        return catalog.table(id).orElseThrow(() -> unknown("table " + id, !catalog.predates(id)));
    }

    private static Denied unknown(String what, boolean isDropped) {
        return isDropped
                ? new Denied(
                        ErrorCode.UNKNOWN_TABLE, what + " was dropped; look the table up again")
                : new Denied(
                        ErrorCode.SHARD_MOVED, what + " is not in this node's catalog yet; retry");
    }
}
