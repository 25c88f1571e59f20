package io.capstan.client.net;

import io.capstan.client.ClientRequest;
import io.capstan.client.FinishedRequest;
import io.capstan.client.ReadOptions;
import io.capstan.client.RequestResult;
import io.capstan.client.Requests;
import io.capstan.client.Session;
import io.capstan.client.Wish;
import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.quorum.Replies;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.trace.TraceContext;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// One table of a cluster. Reads without [options][ReadOptions] use the session's level, else the
/// table's own, and the client's deadline. If the table is altered, this object follows within
/// seconds.
public final class Table {
    private final CapstanClient client;
    private final TablePolicyRefresher.SharedEntry entry;
    private final TraceContext trace;
    private final Duration deadline;
    private final ReplicaCount replicaCount;
    private final Expiry expiry;

    Table(
            CapstanClient client,
            TablePolicyRefresher.SharedEntry entry,
            TraceContext trace,
            Duration deadline,
            ReplicaCount replicaCount,
            Expiry expiry) {
        this.client = client;
        this.entry = entry;
        this.trace = trace;
        this.deadline = deadline;
        this.replicaCount = replicaCount;
        this.expiry = expiry;
    }

    /// The same table, but every request through this object is traced through all replicas, as a
    /// part of this trace.
    public Table withTrace(TraceContext context) {
        return new Table(client, entry, context, deadline, replicaCount, expiry);
    }

    /// The same table with this deadline for all requests, including commands. A deadline in a
    /// read's [options][ReadOptions] takes precedence.
    public Table withDeadline(Duration time) {
        return new Table(client, entry, trace, time, replicaCount, expiry);
    }

    /// The same table, but this many replicas must answer each read or hold each write, on tables
    /// that leave that to requests (`replication=quorum`).
    public Table withReplicas(ReplicaCount number) {
        return new Table(client, entry, trace, deadline, number, expiry);
    }

    /// The same table, but every value put through this object expires this long after it is
    /// written, also in transactions and batches. A ttl outside 1 ms to 100 years is refused with
    /// `CAP-1405`.
    public Table withTtl(Duration ttl) {
        try {
            return withExpiry(new Expiry.After(ttl));
        } catch (IllegalArgumentException e) {
            throw CapstanException.refused(ErrorCode.MALFORMED, String.valueOf(e.getMessage()));
        }
    }

    /// Like [#withTtl], for any kind of expiry.
    public Table withExpiry(Expiry when) {
        return new Table(client, entry, trace, deadline, replicaCount, when);
    }

    /// Gives a put that has no expiry that of this object.
    Mutation addExpiry(Mutation write) {
        return write instanceof Mutation.Put put && !put.expires()
                ? new Mutation.Put(put.key(), put.value(), put.context(), expiry)
                : write;
    }

    <T> T awaitWrite(Supplier<CompletionStage<T>> write) {
        client.requireMayWait();
        return CapstanClient.await(write.get());
    }

    private Command addExpiry(Command command) {
        if (expiry instanceof Expiry.None || !(command instanceof Command.ConditionalWrite write))
            return command;
        return new Command.ConditionalWrite(
                write.tag(),
                write.conditions(),
                write.mutations().stream().map(this::addExpiry).toList());
    }

    /// The number of replicas that requests through this object ask for.
    public ReplicaCount replicaCount() {
        return replicaCount;
    }

    /// The same table, but every answer comes with its receipt.
    public TableWithReceipts withReceipts() {
        return new TableWithReceipts(this);
    }

    /// The counters, sets, maps and registers of a table with `conflict=crdt`. Other tables are
    /// refused with `CAP-1409`.
    public CrdtTable crdts() {
        return new CrdtTable(this);
    }

    /// The table as the catalog had it when it was looked up.
    public TableEntry entry() {
        return entry.get();
    }

    public TableId id() {
        return entry().id();
    }

    public String name() {
        return entry().name();
    }

    public TablePolicy policy() {
        return entry().policy();
    }

    /// The level of a read that names none: the session's where it has one, else the table's.
    public Consistency defaultLevel() {
        return client.defaultLevel(entry());
    }

    public void put(Bytes key, Bytes value) {
        awaitWrite(() -> putAsync(key, value));
    }

    /// Puts a value that expires; see [#withTtl].
    public void put(Bytes key, Bytes value, Duration ttl) {
        withTtl(ttl).put(key, value);
    }

    public CompletionStage<Outcome.Done> putAsync(Bytes key, Bytes value) {
        return command(Requests.put(key, value));
    }

    public void delete(Bytes key) {
        awaitWrite(() -> deleteAsync(key));
    }

    public CompletionStage<Outcome.Done> deleteAsync(Bytes key) {
        return command(Requests.delete(key));
    }

    /// Replaces the values that were read with `context` by `value`; see [Siblings].
    public void put(Bytes key, Bytes value, Bytes context) {
        awaitWrite(() -> putAsync(key, value, context));
    }

    public CompletionStage<Outcome.Done> putAsync(Bytes key, Bytes value, Bytes context) {
        return command(Requests.put(key, value, context));
    }

    /// Deletes the values that were read with `context`, and keeps later ones.
    public void delete(Bytes key, Bytes context) {
        awaitWrite(() -> deleteAsync(key, context));
    }

    public CompletionStage<Outcome.Done> deleteAsync(Bytes key, Bytes context) {
        return command(Requests.delete(key, context));
    }

    /// All values of the key.
    public Siblings siblings(Bytes key) {
        return siblings(key, ReadOptions.DEFAULT);
    }

    public Siblings siblings(Bytes key, ReadOptions options) {
        return CapstanClient.await(siblingsAsync(key, options));
    }

    public CompletionStage<Siblings> siblingsAsync(Bytes key, ReadOptions options) {
        return withReceipts().siblingsAsync(key, options).thenApply(Response::value);
    }

    /// The value of the key. Several concurrent values are refused with `CAP-1408`; read them with
    /// [#siblings].
    public Optional<Row> get(Bytes key) {
        return get(key, ReadOptions.DEFAULT);
    }

    public Optional<Row> get(Bytes key, ReadOptions options) {
        return CapstanClient.await(getAsync(key, options));
    }

    public CompletionStage<Optional<Row>> getAsync(Bytes key) {
        return getAsync(key, ReadOptions.DEFAULT);
    }

    public CompletionStage<Optional<Row>> getAsync(Bytes key, ReadOptions options) {
        return read(Requests.get(key), options).thenApply(CapstanClient::first);
    }

    /// Puts `value` if the key's value is `expected` (empty: if it has none). Returns false if the
    /// value differs; then nothing changes.
    public boolean compareAndSet(Bytes key, Optional<Bytes> expected, Bytes value) {
        return awaitWrite(() -> compareAndSetAsync(key, expected, value));
    }

    public CompletionStage<Boolean> compareAndSetAsync(
            Bytes key, Optional<Bytes> expected, Bytes value) {
        return command(Requests.compareAndSet(key, expected, value))
                .thenApply(done -> done.result() instanceof Result.Written);
    }

    /// Any command; its keys must lie in one shard.
    public CompletionStage<Outcome.Done> command(Command command) {
        return client.run(request(command));
    }

    /// One page of the rows in [from, until) (empty `until`: no bound): at most `limit`, after the
    /// position in an earlier page's `more`. Hash tables return rows in the order of their keys'
    /// hashes.
    public CompletionStage<CapstanClient.Page> pageAsync(
            Bytes from, Bytes until, int limit, Bytes after, ReadOptions options) {
        return read(CapstanClient.scan(from, until, limit, after), options)
                .thenApply(CapstanClient::page);
    }

    /// Like [#pageAsync], but waits.
    public CapstanClient.Page page(
            Bytes from, Bytes until, int limit, Bytes after, ReadOptions options) {
        return CapstanClient.await(pageAsync(from, until, limit, after, options));
    }

    /// Passes every row in [from, until) to `seen`, page by page, each page at the table's own
    /// level; together they are no single point in time.
    public void scan(Bytes from, Bytes until, Consumer<Row> seen) {
        scan(from, until, ReadOptions.DEFAULT, seen);
    }

    /// Like above, with read options for each page: each has its own deadline and its own
    /// fallbacks.
    public void scan(Bytes from, Bytes until, ReadOptions options, Consumer<Row> seen) {
        Bytes after = Bytes.EMPTY;
        do {
            CapstanClient.Page page = page(from, until, Query.MAX_ROWS, after, options);
            page.rows().forEach(seen);
            after = page.more();
        } while (!after.isEmpty());
    }

    CompletionStage<Outcome.Done> read(Query query, ReadOptions options) {
        return ask(query, options, deadline(options), SessionToken.NONE)
                .thenApply(read -> CapstanClient.done(read.result()));
    }

    /// For a client that many users share: reads with the token of one of them, unless that is
    /// none. It fails unless the outcome is done.
    @Internal
    public CompletionStage<FinishedRequest> sendWithToken(
            Query query, ReadOptions options, SessionToken token) {
        return ask(query, options, deadline(options), token)
                .thenApply(read -> {
                    var unused = CapstanClient.done(read.result());
                    return read.result();
                });
    }

    /// Like [#read], with the receipt.
    CompletionStage<Response<Outcome.Done>> readWithReceipt(Query query, ReadOptions options) {
        return ask(query, options, deadline(options), SessionToken.NONE)
                .thenCompose(read -> client.withReceipt(read.request(), read.result()));
    }

    /// Like [#command], with the receipt.
    CompletionStage<Response<Outcome.Done>> commandWithReceipt(Command command) {
        ClientRequest request = request(command);
        return client.submit(request).thenCompose(result -> client.withReceipt(request, result));
    }

    private record Read(ClientRequest request, FinishedRequest result) {}

    /// A read follows its table to a copy, whose default level may be another one. Only then does
    /// the client learn that level, so it reads again: the old one may be refused, or too weak.
    private CompletionStage<Read> ask(
            Query query, ReadOptions options, Duration time, SessionToken token) {
        TableEntry asked = entry();
        List<Consistency> levels = options.levels(client.defaultLevel(asked));
        var request =
                new ClientRequest(
                        asked.id(), ShardId.NONE, levels, replicaCount, query, trace, time);
        boolean needsOnlyOwnShards =
                token.isNone()
                        && !asked.policy().describesProtocol()
                        && !asked.policy().has(Trait.ONE_ORDER)
                        && (levels.contains(Consistency.READ_YOUR_WRITES)
                                || levels.contains(Consistency.MONOTONIC_READS));
        return client.submit(request, needsOnlyOwnShards ? Session.ofItsTable() : token)
                .thenCompose(result -> {
                    if (id().equals(asked.id()) || options.levels(defaultLevel()).equals(levels))
                        return CompletableFuture.completedFuture(new Read(request, result));
                    long restMillis = time.minusNanos(result.elapsedNanos()).toMillis();
                    return ask(query, options, Duration.ofMillis(Math.max(1, restMillis)), token);
                });
    }

    private Duration deadline(ReadOptions options) {
        return options.deadline().orElse(deadline);
    }

    private ClientRequest request(Command command) {
        List<Consistency> whatever = List.of(Consistency.LINEARIZABLE);
        return new ClientRequest(
                id(), ShardId.NONE, whatever, replicaCount, addExpiry(command), trace, deadline);
    }

    /// @deprecated use [#withTrace]
    @Deprecated
    public Table traced(TraceContext context) {
        return withTrace(context);
    }

    /// @deprecated use [#withDeadline]
    @Deprecated
    public Table within(Duration time) {
        return withDeadline(time);
    }

    /// @deprecated use [#withReplicas]
    @Deprecated
    public Table from(Replies number) {
        return withReplicas(number.toReplicaCount());
    }

    /// @deprecated use [#replicaCount]
    @Deprecated
    public Replies replies() {
        return replicaCount();
    }

    /// @deprecated use [#withReceipts]
    @Deprecated
    public Receipted receipted() {
        return new Receipted(withReceipts());
    }

    /// @deprecated use [#defaultLevel]
    @Deprecated
    public Consistency usualLevel() {
        return defaultLevel();
    }

    /// @deprecated use [ReadOptions]
    @Deprecated
    public Siblings siblings(Bytes key, Wish readOptions) {
        return siblings(key, readOptions.toReadOptions());
    }

    /// @deprecated use [ReadOptions]
    @Deprecated
    public CompletionStage<Siblings> siblingsAsync(Bytes key, Wish readOptions) {
        return siblingsAsync(key, readOptions.toReadOptions());
    }

    /// @deprecated use [ReadOptions]
    @Deprecated
    public Optional<Row> get(Bytes key, Wish readOptions) {
        return get(key, readOptions.toReadOptions());
    }

    /// @deprecated use [ReadOptions]
    @Deprecated
    public CompletionStage<Optional<Row>> getAsync(Bytes key, Wish readOptions) {
        return getAsync(key, readOptions.toReadOptions());
    }

    /// @deprecated use [ReadOptions]
    @Deprecated
    public CompletionStage<CapstanClient.Page> pageAsync(
            Bytes from, Bytes until, int limit, Bytes after, Wish readOptions) {
        return pageAsync(from, until, limit, after, readOptions.toReadOptions());
    }

    /// @deprecated use [ReadOptions]
    @Deprecated
    public CapstanClient.Page page(
            Bytes from, Bytes until, int limit, Bytes after, Wish readOptions) {
        return page(from, until, limit, after, readOptions.toReadOptions());
    }

    /// @deprecated use [ReadOptions]
    @Deprecated
    public void scan(Bytes from, Bytes until, Wish readOptions, Consumer<Row> seen) {
        scan(from, until, readOptions.toReadOptions(), seen);
    }

    /// @deprecated use [#sendWithToken]
    @Deprecated
    @Internal
    public CompletionStage<RequestResult> readWithToken(
            Query query, ReadOptions options, SessionToken token) {
        return sendWithToken(query, options, token).thenApply(FinishedRequest::toPublic);
    }
}
