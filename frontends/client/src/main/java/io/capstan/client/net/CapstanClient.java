package io.capstan.client.net;

import io.capstan.client.ClientOptions;
import io.capstan.client.ClientRequest;
import io.capstan.client.Finished;
import io.capstan.client.FinishedRequest;
import io.capstan.client.ReadOptions;
import io.capstan.client.RequestResult;
import io.capstan.client.Requester;
import io.capstan.client.Requests;
import io.capstan.client.Session;
import io.capstan.client.SessionTokenText;
import io.capstan.client.Wish;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.Roles;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.JobEntry;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.feed.FeedOptions;
import io.capstan.core.format.Feature;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.LevelResolver;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.quorum.Replies;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Administer;
import io.capstan.core.request.Ask;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.wire.RoleCodec;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/// The Java client: one session to a cluster, for any number of threads.
///
/// Every call has two forms: one that returns a [CompletionStage], and one that waits. A call that
/// does not succeed fails with a [CapstanException]. Stages complete on the client's own thread, so
/// code that depends on them must not block.
public final class CapstanClient implements AutoCloseable {
    public static final Duration DEFAULT_DEADLINE = Duration.ofSeconds(10);

    private final ClientEventLoop connection;
    private final Duration deadline;
    private final Optional<Consistency> level;
    private final Transactions transactions;
    private final TablePolicyRefresher policyRefresher;
    private final ClusterCatalog.Listings listings = new ClusterCatalog.Listings();
    private final ClusterAdministration administration = new ClusterAdministration(this);
    private final Sagas sagas = new Sagas(this);
    private final NodeNames names;

    /// Creates a client, which connects at its first request. `contacts`: some of the cluster's
    /// nodes, at least one.
    public static CapstanClient to(List<Address> contacts) {
        return new CapstanClient(contacts, ClientOptions.DEFAULT, DEFAULT_DEADLINE);
    }

    /// Configures a client step by step.
    public static ClientBuilder builder() {
        return new ClientBuilder();
    }

    public CapstanClient(List<Address> contacts, ClientOptions options, Duration deadline) {
        this(
                new ClientEventLoop(
                        contacts,
                        options,
                        Optional.empty(),
                        Optional.empty(),
                        true,
                        () -> Requester.FOREGROUND),
                deadline,
                Optional.empty());
    }

    /// `level`: that of reads that name none, where the session has chosen one.
    CapstanClient(ClientEventLoop connection, Duration deadline, Optional<Consistency> level) {
        this.connection = connection;
        this.deadline = deadline;
        this.level = level;
        policyRefresher = new TablePolicyRefresher(this, connection);
        transactions = new Transactions(this, connection, deadline);
        names = new NodeNames(this);
    }

    /// For code beside the client that must run in the simulator too.
    @Internal
    public ClientRuntime runtime() {
        return connection.runtime();
    }

    void requireMayWait() {
        connection.requireMayWait();
    }

    /// Runs the program in a serializable transaction and commits it. After a conflict or a
    /// deadlock the program runs again, so it should have no other effects. It never runs again
    /// after an unknown outcome. An exception of the program rolls the transaction back.
    public <T extends @Nullable Object> T transact(Function<Transaction, T> program) {
        return transact(TransactionOptions.DEFAULT, program);
    }

    public <T extends @Nullable Object> T transact(
            TransactionOptions options, Function<Transaction, T> program) {
        return transactions.run(options, program);
    }

    /// Like [#transact], for a program that does not block.
    public <T> CompletionStage<T> transactAsync(
            TransactionOptions options, Function<Transaction, CompletionStage<T>> program) {
        return transactions.retrying(
                begin(options),
                transaction ->
                        program.apply(transaction)
                                .thenCompose(result ->
                                        transaction.commitAsync().thenApply(unused -> result)));
    }

    /// Begins a serializable transaction that the caller commits, and repeats after a conflict.
    public Transaction begin() {
        return begin(TransactionOptions.DEFAULT);
    }

    public Transaction begin(TransactionOptions options) {
        return transactions.begin(options);
    }

    public WriteBatch batch() {
        return new WriteBatch(transactions);
    }

    /// Lists the cluster's transactions and resolves unknown outcomes.
    public Transactions transactions() {
        return transactions;
    }

    /// Starts and follows sagas.
    public Sagas sagas() {
        return sagas;
    }

    /// The level of a read that names none. System tables are read at their own level.
    Consistency defaultLevel(TableEntry table) {
        return table.id().equals(TableId.SYSTEM)
                ? table.policy().consistency()
                : LevelResolver.resolve(Optional.empty(), level, table.policy());
    }

    /// The table of this name, as the catalog has it now.
    public Table table(String name) {
        return await(tableAsync(name));
    }

    public CompletionStage<Table> tableAsync(String name) {
        return tableAsync(name, ReadOptions.at(Consistency.LINEARIZABLE));
    }

    /// The table of this name, read from the catalog with these options: without a majority only a
    /// weak level is available. Table ids are never reused, so requests to a table that was dropped
    /// in the meantime are refused. A weak level may not find a very new table. If only a fallback
    /// has answered, and lacks the table, the error is `CAP-1101` instead of `CAP-1301`.
    public Table table(String name, ReadOptions options) {
        return await(tableAsync(name, options));
    }

    public CompletionStage<Table> tableAsync(String name, ReadOptions options) {
        var get = new Query.Get(List.of(CatalogKeys.table(name), CatalogKeys.commitWait(name)));
        Consistency asked = options.levels(systemTable().defaultLevel()).getFirst();
        return systemTable()
                .sendWithToken(get, options, SessionToken.NONE)
                .thenCompose(read ->
                        first(done(read))
                                .map(row -> open(row, rows(done(read)).size() > 1))
                                .map(CompletableFuture::completedStage)
                                .orElseGet(
                                        () -> missing(name, options, !read.level().equals(asked))));
    }

    private CompletionStage<Table> missing(String name, ReadOptions options, boolean isFallback) {
        if (isFallback) throw NotFoundErrors.table(name, List.of(), true);
        Bytes all = CatalogKeys.TABLES;
        return systemTable()
                .pageAsync(all, all.prefixEnd(), Query.MAX_ROWS, Bytes.EMPTY, options)
                .thenApply(page -> {
                    throw NotFoundErrors.table(
                            name,
                            page.rows().stream()
                                    .map(row -> ClusterCatalog.table(row).name())
                                    .toList(),
                            false);
                });
    }

    private Table open(Row row, boolean commitWait) {
        return table(
                policyRefresher.open(
                        ClusterCatalog.table(row).withCommitWait(commitWait), row.version()));
    }

    private Table table(TablePolicyRefresher.SharedEntry entry) {
        connection.requireAttestations(entry.get());
        return new Table(
                this, entry, TraceContext.NONE, deadline, ReplicaCount.AS_TABLE, Expiry.NONE);
    }

    /// Follows the changes of a table from now on. Every write that begins after the call has
    /// returned is delivered.
    public Feed watch(String table) {
        return watch(table, FeedOptions.DEFAULT);
    }

    /// Follows a table as the options say. A table without a feed is refused with `CAP-2102`.
    public Feed watch(String table, FeedOptions options) {
        return await(watchAsync(table, options));
    }

    public CompletionStage<Feed> watchAsync(String table, FeedOptions options) {
        return new FeatureCheck(this, Feature.FEEDS)
                .requireAsync("a feed")
                .thenCompose(unused -> tableAsync(table))
                .thenCompose(found -> Feed.open(connection, found.entry(), options, deadline));
    }

    /// Keeps up to `maxBytes` of the table's rows in this process, for reads at `bounded(d)`.
    public NearCache nearCache(String table, long maxBytes) {
        return nearCache(table, maxBytes, NearCache.USUAL_CLOCK_ERROR);
    }

    /// The same in a cluster whose nodes have another `clock.max_error` than 250 ms.
    public NearCache nearCache(String table, long maxBytes, Duration clockError) {
        var unused = await(new FeatureCheck(this, Feature.FEEDS).requireAsync("a near cache"));
        return new NearCache(connection, table(table), maxBytes, clockError, deadline);
    }

    /// Creates a table; an existing name is refused with `CAP-1302`.
    public void createTable(String name, TablePolicy policy) {
        createTable(new AdminOperation.CreateTable(name, policy));
    }

    /// Like above; if the request does not name the policy's level, the cluster's default level is
    /// used.
    public void createTable(AdminOperation.CreateTable request) {
        administration.run(request);
    }

    /// Creates a table with the options of `capstan table create`, such as `replication` and `ack`.
    /// Impossible ones are refused with `CAP-1303` and the nearest valid setting.
    public void createTable(String name, Map<String, String> options) {
        administration.createTable(name, options);
    }

    /// Changes options of a table's policy, such as `replicas`, while the table is in use. Returns
    /// once every node uses the new policy, however long that takes. Refused with `CAP-1303` if an
    /// option cannot change, and with `CAP-1309` while a node is down or another change runs.
    public Table alterTable(String name, Map<String, String> options) {
        return alterTable(name, options, progress -> {});
    }

    /// Like above; tells `progress` several times a second what the change is doing. If that
    /// throws, the wait ends and the change continues. The same call then waits for it again.
    public Table alterTable(String name, Map<String, String> options, Consumer<String> progress) {
        return administration.alterTable(name, options, progress);
    }

    /// Drops a table with all its rows. Returns once it is gone from the catalog; the nodes free
    /// its space soon after. An unknown name is refused with `CAP-1301`. Only SQL drops the journal
    /// of a side, or a database that has one.
    public void dropTable(String name) {
        table(name);
        administration.run(new AdminOperation.DropTable(name));
    }

    /// The cluster's catalog, read with these options.
    public ClusterCatalog catalog(ReadOptions options) {
        return new ClusterCatalog(systemTable(), options, listings);
    }

    /// All tables, by name, as the catalog has them now.
    public List<TableEntry> tables() {
        return catalog(ReadOptions.DEFAULT).tables();
    }

    /// The system table: tables, shards, nodes, jobs as rows.
    public Table systemTable() {
        return table(
                new TablePolicyRefresher.SharedEntry(
                        new TableEntry(TableId.SYSTEM, "system", TablePolicy.DEFAULT)));
    }

    /// Sends any request and returns its result, whatever the outcome; never fails.
    public CompletionStage<RequestResult> submit(TableId table, Consistency level, Operation ask) {
        return submit(table, ShardId.NONE, level, ask);
    }

    /// Like [#submit], sent to this shard.
    public CompletionStage<RequestResult> submit(
            TableId table, ShardId shard, Consistency level, Operation ask) {
        return send(table, shard, level, ask).thenApply(FinishedRequest::toPublic);
    }

    /// Like [#submit], with the number of replicas that must answer, or hold a write.
    public CompletionStage<RequestResult> submit(
            TableId table, Consistency level, ReplicaCount replies, Operation ask) {
        return send(table, level, replies, ask).thenApply(FinishedRequest::toPublic);
    }

    /// Like [#submit], to so many replicas of this shard.
    @Internal
    public CompletionStage<RequestResult> submit(
            ShardDescriptor shard, Consistency level, ReplicaCount replies, Operation ask) {
        return send(shard, level, replies, ask).thenApply(FinishedRequest::toPublic);
    }

    /// Like [#submit], for Capstan's own code: a refusal keeps its fields.
    @Internal
    public CompletionStage<FinishedRequest> send(TableId table, Consistency level, Operation ask) {
        return send(table, ShardId.NONE, level, ask);
    }

    @Internal
    public CompletionStage<FinishedRequest> send(
            TableId table, ShardId shard, Consistency level, Operation ask) {
        return connection.submit(request(table, shard, level, ask));
    }

    @Internal
    public CompletionStage<FinishedRequest> send(
            TableId table, Consistency level, ReplicaCount replies, Operation ask) {
        return connection.submit(
                new ClientRequest(
                        table,
                        ShardId.NONE,
                        List.of(level),
                        replies,
                        ask,
                        TraceContext.NONE,
                        deadline));
    }

    @Internal
    public CompletionStage<FinishedRequest> send(
            ShardDescriptor shard, Consistency level, ReplicaCount replies, Operation ask) {
        return connection.submit(
                new ClientRequest(
                        shard.table(),
                        shard.shard(),
                        List.of(level),
                        replies,
                        ask,
                        TraceContext.NONE,
                        deadline));
    }

    /// One page of the digest of the rows that exactly this replica holds as of a time.
    public CompletionStage<Result.RowsDigest> digest(
            ShardDescriptor shard, ReplicaId replica, HybridTime at, Bytes after, int limit) {
        Query page = new Query.Digest(replica, at, after, limit);
        return send(shard.table(), shard.shard(), Consistency.EVENTUAL, page)
                .thenApply(result -> {
                    if (result.outcome() instanceof Outcome.Done done
                            && done.result() instanceof Result.RowsDigest digested) return digested;
                    throw CapstanException.of(result.outcome());
                });
    }

    /// All shards, by id, as the catalog has them now.
    public List<ShardDescriptor> shards() {
        return catalog(ReadOptions.DEFAULT).shards();
    }

    /// All nodes, by id, as the catalog has them now.
    public List<NodeEntry> nodes() {
        return catalog(ReadOptions.DEFAULT).nodes();
    }

    /// The node of this name, as the catalog has it now; an unknown name is refused with
    /// `CAP-1306`.
    public NodeEntry node(String name) {
        return administration.node(name);
    }

    /// Starts a job that moves all replicas of `node` to `replacement` and then removes `node`.
    /// Returns the job, which continues by itself; an impossible one is refused (`CAP-1304` to
    /// `CAP-1308`).
    public JobEntry replaceNode(NodeId node, NodeId replacement) {
        return administration.startJob(new AdminOperation.ReplaceNode(node, replacement));
    }

    /// Like [#replaceNode], but the replicas go to the nodes that the placement chooses.
    public JobEntry removeNode(NodeId node) {
        return administration.startJob(new AdminOperation.RemoveNode(node));
    }

    /// Begins to raise the cluster's version; refused with `CAP-1602` while a node's program does
    /// not support it. Only nodes that support more than version 1 know this request.
    public void raiseVersion(int version) {
        administration.run(new AdminOperation.RaiseVersion(version));
    }

    /// Changes the users and roles of a secure cluster, all or nothing.
    public void changeRoles(List<RoleChange> changes) {
        administration.run(new AdminOperation.ChangeRoles(changes));
    }

    /// The users and roles; only for administrators.
    public Roles roles() {
        return RoleCodec.decodeAll(systemTable().get(CatalogKeys.ROLES).map(Row::value));
    }

    CompletionStage<Outcome.Done> run(TableId table, Consistency level, Operation ask) {
        return run(request(table, ShardId.NONE, level, ask));
    }

    private ClientRequest request(TableId table, ShardId shard, Consistency level, Operation ask) {
        return new ClientRequest(table, shard, List.of(level), ask, TraceContext.NONE, deadline);
    }

    CompletionStage<Outcome.Done> run(ClientRequest request) {
        return connection.submit(request).thenApply(CapstanClient::done);
    }

    CompletionStage<FinishedRequest> submit(ClientRequest request) {
        return connection.submit(request);
    }

    CompletionStage<FinishedRequest> submit(ClientRequest request, SessionToken token) {
        return connection.submit(request, connection.callerTrace(), connection.requester(), token);
    }

    @Internal
    public void addToSession(SessionToken proven) {
        connection.changeSession(session -> session.merge(proven));
    }

    /// For a client with one node: a request ends as soon as that says that it needs absent nodes.
    @Internal
    public void stopWaitingForAbsentNodes() {
        connection.changeSession(Session::stopWaitingForAbsentNodes);
    }

    @Internal
    public SessionToken sessionToken() {
        return connection.sessionToken();
    }

    /// The request's outcome with its receipt; throws unless it is done.
    CompletionStage<Response<Outcome.Done>> withReceipt(
            ClientRequest request, FinishedRequest result) {
        Outcome.Done done = done(result);
        Address contact = connection.address(result.contact());
        return names.load(done.evidence())
                .thenApply(named -> Receipt.of(request, result, done, contact, named))
                .thenApply(receipt -> new Response<>(done, receipt));
    }

    static Outcome.Done done(FinishedRequest result) {
        if (result.outcome() instanceof Outcome.Done done) return done;
        throw CapstanException.of(result.outcome());
    }

    /// What this session has seen, as text. Another session that [imports][#importSession] it reads
    /// nothing older at the session levels. It grows with every answer; export it after the answers
    /// that matter.
    public String exportSession() {
        return connection.exportSession();
    }

    /// See [Session#tokenFor].
    @Internal
    public SessionToken sessionTokenFor(TableId table) {
        return connection.sessionTokenFor(table);
    }

    /// For a client that many users share, and that must go on after `CAP-1205`.
    @Internal
    public void forgetLostWrites(UnaryOperator<SessionToken> forgetting) {
        connection.changeSession(session -> session.forget(forgetting));
    }

    /// The same for one table.
    @Internal
    public void forgetLostWrites(TableEntry table) {
        forgetLostWrites(forgettingOf(table.id(), !table.policy().has(Trait.ONE_ORDER)));
    }

    /// What removes the lost writes of this table from a token.
    @Internal
    public UnaryOperator<SessionToken> forgettingOf(TableId table, boolean withCausalPast) {
        List<ShardId> shards =
                catalog(ReadOptions.at(Consistency.EVENTUAL)).shards().stream()
                        .filter(shard -> shard.table().equals(table))
                        .map(ShardDescriptor::shard)
                        .toList();
        return token -> Session.without(token, shards, withCausalPast);
    }

    /// Adds what another session of the same cluster has seen, from the text of its
    /// [#exportSession]. A text that is malformed or of another cluster is refused with `CAP-1405`
    /// and changes nothing.
    public void importSession(String token) {
        await(importSessionAsync(token));
    }

    /// Like [#importSession]; returns this session's token afterwards. Sends a request to a node
    /// first, to learn the cluster and its time.
    public CompletionStage<String> importSessionAsync(String token) {
        return switch (SessionTokenText.parse(token)) {
            case ParseResult.Invalid<SessionTokenText.ClusterToken>(String message) ->
                    CompletableFuture.failedStage(
                            CapstanException.refused(ErrorCode.MALFORMED, message));
            case ParseResult.Value<SessionTokenText.ClusterToken>(
                            SessionTokenText.ClusterToken carried) ->
                    run(
                                    TableId.SYSTEM,
                                    Consistency.EVENTUAL,
                                    Requests.get(CatalogKeys.table("system")))
                            .thenCompose(unused -> connection.importSession(carried));
        };
    }

    /// Refuses with `CAP-1602` unless the cluster uses the feature.
    @Internal
    public void requireActive(Feature feature, String what) {
        new FeatureCheck(this, feature).requireActive(what);
    }

    /// Whether any replica of the system group knows that the cluster uses the feature.
    @Internal
    public boolean seemsActive(Feature feature) {
        return new FeatureCheck(this, feature).isActive(ReadOptions.at(Consistency.EVENTUAL));
    }

    /// What time the cluster has, which this machine's clock need not know.
    HybridTime clusterTime() {
        return connection.clusterTime();
    }

    static List<Row> rows(Outcome.Done done) {
        if (done.result() instanceof Result.Rows rows) return rows.rows();
        throw CapstanException.of(done);
    }

    /// One page of a scan: its rows, and where to continue (empty: the end).
    public record Page(List<Row> rows, Bytes more) {}

    static Page page(Outcome.Done done) {
        if (done.result() instanceof Result.Rows rows)
            return new Page(rows.rows(), rows.continuation());
        throw CapstanException.of(done);
    }

    static Query scan(Bytes from, Bytes until, int limit, Bytes after) {
        return new Query.Scan(from, until, limit, after);
    }

    /// The only row of a key, if there is one.
    static Optional<Row> singleRow(Outcome.Done done) {
        List<Row> rows = rows(done);
        if (rows.size() <= 1) return rows.stream().findFirst();
        throw CapstanException.refused(
                ErrorCode.SEVERAL_VALUES,
                rows.getFirst().key()
                        + " has "
                        + rows.size()
                        + " concurrent values; read them with siblings(), merge them, and write"
                        + " the result with their context");
    }

    static Optional<Row> first(Outcome.Done done) {
        return rows(done).stream().findFirst();
    }

    /// Waits for the result; a failure is thrown as its original [CapstanException].
    static <T> T await(CompletionStage<T> stage) {
        CompletableFuture<T> future = stage.toCompletableFuture();
        try {
            return future.join();
        } catch (CompletionException e) {
            if (e.getCause() instanceof CapstanException known) throw known;
            throw e;
        }
    }

    /// Ends the session. Requests still under way end as unknown, commands that were not sent yet
    /// as refused.
    @Override
    public void close() {
        connection.close();
    }

    /// @deprecated use [ReadOptions]
    @Deprecated
    public Table table(String name, Wish readOptions) {
        return table(name, readOptions.toReadOptions());
    }

    /// @deprecated use [ReadOptions]
    @Deprecated
    public CompletionStage<Table> tableAsync(String name, Wish readOptions) {
        return tableAsync(name, readOptions.toReadOptions());
    }

    /// @deprecated use [AdminOperation.CreateTable]
    @Deprecated
    public void createTable(Administer.CreateTable creation) {
        createTable(creation.toAdminOperation());
    }

    /// @deprecated use [#catalog]
    @Deprecated
    public ClusterMap map(Wish readOptions) {
        return new ClusterMap(catalog(readOptions.toReadOptions()));
    }

    /// @deprecated use [Operation]
    @Deprecated
    public CompletionStage<Finished> submit(TableId table, Consistency level, Ask ask) {
        return submit(table, level, ask.toOperation()).thenApply(result -> result);
    }

    /// @deprecated use [Operation]
    @Deprecated
    public CompletionStage<Finished> submit(
            TableId table, ShardId shard, Consistency level, Ask ask) {
        return submit(table, shard, level, ask.toOperation()).thenApply(result -> result);
    }

    /// @deprecated use [Operation] and [ReplicaCount]
    @Deprecated
    public CompletionStage<Finished> submit(
            TableId table, Consistency level, Replies replies, Ask ask) {
        return submit(table, level, replies.toReplicaCount(), ask.toOperation())
                .thenApply(result -> result);
    }

    /// @deprecated use [#exportSession]
    @Deprecated
    public String session() {
        return exportSession();
    }

    /// @deprecated use [#importSession]
    @Deprecated
    public void join(String token) {
        importSession(token);
    }

    /// @deprecated use [#importSessionAsync]
    @Deprecated
    public CompletionStage<String> joinAsync(String token) {
        return importSessionAsync(token);
    }
}
