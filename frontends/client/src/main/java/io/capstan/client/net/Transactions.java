package io.capstan.client.net;

import io.capstan.client.ClientRequest;
import io.capstan.client.FinishedRequest;
import io.capstan.client.ReadOptions;
import io.capstan.client.Requests;
import io.capstan.client.transaction.SmallBatch;
import io.capstan.client.transaction.TransactionCore;
import io.capstan.client.transaction.TransactionFailure;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Internal;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.TableCopy;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.catalog.TransactionalTables;
import io.capstan.core.consistency.BoundsVersion;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionCommand;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.CommitShortcuts;
import io.capstan.core.transaction.TransactionActivity;
import io.capstan.core.transaction.TransactionId;
import io.capstan.core.transaction.TransactionLimits;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Begins and retries the transactions of a client, and inspects those of the whole cluster.
public final class Transactions {
    /// What a transaction does in one shard.
    public record ShardActivity(TableEntry table, ShardId shard, TransactionActivity activity) {}

    /// The activities, the oldest transaction first, and the shards that did not answer.
    public record ActivityReport(List<ShardActivity> activities, List<ShardId> silentShards) {}

    /// How often all shards are asked before a search gives up, and the pause in between.
    private static final int MAX_LISTINGS = 20;

    private static final Duration LISTING_PAUSE = Duration.ofMillis(100);

    /// How often a client asks whether the cluster has commits by votes, until it has.
    private static final long VERSION_CHECK_NANOS = 10_000_000_000L;

    private record ShardAnswer(TableEntry table, ShardDescriptor listed, NodeOutcome outcome) {
        ShardId shard() {
            return listed.shard();
        }

        boolean hasListedBounds() {
            return !(outcome instanceof Outcome.Done done)
                    || BoundsVersion.isAnswerOf(listed, done.shard(), done.position());
        }

        @Nullable Result result() {
            return outcome instanceof Outcome.Done done ? done.result() : null;
        }

        boolean isDenied() {
            return outcome instanceof Refusal refused
                    && refused.code() == ErrorCode.PERMISSION_DENIED;
        }
    }

    private static final TransactionResult.Aborted RESOLVED =
            new TransactionResult.Aborted(
                    ErrorCode.TRANSACTION_ENDED,
                    "the transaction was aborted by a request to resolve its outcome; begin a new"
                            + " one");

    private final CapstanClient client;
    private final ClientEventLoop connection;
    private final Duration requestDeadline;
    private final FeatureCheck threePhase;
    private volatile boolean hasClusterTime;
    private volatile boolean hasThreePhase;
    private volatile boolean hasStaging;
    private volatile boolean hasVotes;
    private volatile boolean hasStricterCommits;
    private volatile long nextVersionCheckNanos;

    Transactions(CapstanClient client, ClientEventLoop connection, Duration requestDeadline) {
        this.client = client;
        this.connection = connection;
        this.requestDeadline = requestDeadline;
        nextVersionCheckNanos = connection.runtime().monotonicNanos();
        threePhase = new FeatureCheck(client, Feature.THREE_PHASE_COMMIT);
    }

    Transaction begin(TransactionOptions options) {
        EventLoopPort port = new EventLoopPort(connection, requestDeadline);
        TransactionId id = connection.newTransactionId(clusterMillis());
        return new Transaction(
                this,
                port,
                port.call(() ->
                        TransactionCore.begin(port, id, options, TransactionLimits.MAX_PART_ROWS)));
    }

    /// Runs `commit` once the nodes are known to understand the protocol. An older one would not
    /// answer, which would leave the outcome unknown.
    CompletionStage<HybridTime> ifUnderstood(
            CommitProtocol protocol, Supplier<CompletionStage<HybridTime>> commit) {
        if (protocol == CommitProtocol.TWO_PHASE || hasThreePhase) return commit.get();
        return threePhase
                .requireAsync("commit=3pc")
                .thenCompose(unused -> {
                    hasThreePhase = true;
                    return commit.get();
                });
    }

    /// Those of a commit whose program has chosen no protocol. It never waits for the cluster's
    /// version.
    CommitShortcuts defaultShortcuts() {
        if (hasVotes) return CommitShortcuts.VOTES;
        long now = connection.runtime().monotonicNanos();
        if (now - nextVersionCheckNanos >= 0) {
            nextVersionCheckNanos = now + VERSION_CHECK_NANOS;
            new FeatureCheck(client, Feature.COMMIT_SHORTCUTS).ifActive(() -> hasVotes = true);
        }
        return CommitShortcuts.NONE;
    }

    void requireMayWait() {
        connection.requireMayWait();
    }

    boolean canStage() {
        if (!hasStaging
                && new FeatureCheck(client, Feature.STAGED_WRITES)
                        .isActive(ReadOptions.at(Consistency.EVENTUAL))) hasStaging = true;
        return hasStaging;
    }

    /// `tables`: empty for all. No snapshot is held once it is older than `maxAge`.
    @Internal
    public HeldVersions holdVersions(List<TableId> tables, Duration maxAge) {
        return new HeldVersions(
                new EventLoopPort(connection, requestDeadline), connection, tables, maxAge);
    }

    /// Sends a read that needs no transaction, because no other will follow it.
    @Internal
    public CompletionStage<NodeOutcome> sendOnce(
            TableId table, TransactionQuery.Read read, Duration deadline) {
        return connection
                .submit(requestOf(table, read, deadline))
                .thenApply(FinishedRequest::outcome);
    }

    /// The same as a call; null unless a leader in this process answers at once.
    @Internal
    public @Nullable NodeOutcome callOnce(TableId table, TransactionQuery.Read read) {
        return connection.tryCall(
                requestOf(table, read, Duration.ZERO),
                connection.callerTrace(),
                connection.requester());
    }

    private static ClientRequest requestOf(
            TableId table, TransactionQuery.Read read, Duration deadline) {
        return new ClientRequest(
                table,
                ShardId.NONE,
                List.of(Consistency.LINEARIZABLE),
                read,
                TraceContext.NONE,
                deadline);
    }

    /// Commits a [SmallBatch]. `afterAbort` takes over if its one attempt is aborted.
    CompletionStage<HybridTime> commitSmallBatch(
            TableEntry table,
            List<Mutation> writes,
            CommitProtocol protocol,
            CommitShortcuts shortcuts,
            Function<TransactionOptions, CompletionStage<HybridTime>> afterAbort) {
        long startNanos = connection.runtime().monotonicNanos();
        TransactionId id = connection.newTransactionId(clusterMillis());
        return connection
                .submitAfter(
                        new PrecedingWrites(),
                        SmallBatch.request(id, table, writes, protocol, shortcuts, requestDeadline),
                        connection.callerTrace(),
                        connection.requester())
                .thenCompose(result -> {
                    try {
                        Optional<HybridTime> time = SmallBatch.commitTime(id, result.outcome());
                        return time.isPresent()
                                ? CompletableFuture.completedFuture(time.get())
                                : afterAbort.apply(restOfDeadline(startNanos));
                    } catch (TransactionFailure e) {
                        // A copy has replaced the table.
                        if (e.isRetryable()) return afterAbort.apply(restOfDeadline(startNanos));
                        throw CapstanException.ofStep(e);
                    }
                });
    }

    private TransactionOptions restOfDeadline(long startNanos) {
        Duration rest =
                TransactionOptions.DEFAULT
                        .deadline()
                        .minusNanos(connection.runtime().monotonicNanos() - startNanos);
        return TransactionOptions.DEFAULT.withDeadline(
                Duration.ofMillis(Math.max(1, rest.toMillis())));
    }

    /// The id needs the cluster's time, which a client learns from its first answer.
    private long clusterMillis() {
        if (!hasClusterTime && !connection.hasHeardFromNode())
            client.systemTable()
                    .get(CatalogKeys.table("system"), ReadOptions.at(Consistency.EVENTUAL));
        hasClusterTime = true;
        return connection.clusterTime().millis();
    }

    <T extends @Nullable Object> T run(
            TransactionOptions options, Function<Transaction, T> program) {
        Transaction next = begin(options);
        while (true) {
            try (Transaction transaction = next) {
                T result = program.apply(transaction);
                transaction.commit();
                return result;
            } catch (CapstanException e) {
                next = CapstanClient.await(next.nextRun().orElseThrow(() -> e));
            }
        }
    }

    /// Runs a program that ends with the commit, again after each conflict or deadlock.
    <T> CompletionStage<T> retrying(
            Transaction transaction, Function<Transaction, CompletionStage<T>> program) {
        CompletableFuture<Transaction> begun = connection.runtime().newFuture();
        begun.complete(transaction);
        return begun.thenCompose(program)
                .exceptionallyCompose(failure ->
                        transaction
                                .rollbackAsync()
                                .thenCompose(unused ->
                                        transaction
                                                .nextRun()
                                                .map(next ->
                                                        next.thenCompose(
                                                                run -> retrying(run, program)))
                                                .orElseGet(() ->
                                                        CompletableFuture.failedStage(failure))));
    }

    /// The transactions that hold locks, wait, or are committing. Others exist only in their
    /// clients. Tables that the user may not read are left out.
    public ActivityReport list() {
        List<ShardActivity> activities = new ArrayList<>();
        List<ShardId> silent = new ArrayList<>();
        if (!hasThreePhase && threePhase.isActive(ReadOptions.at(Consistency.EVENTUAL)))
            hasThreePhase = true;
        for (ShardAnswer answer :
                askListedShards(new TransactionQuery.ListActivity(hasThreePhase))) {
            if (answer.result() instanceof TransactionResult.Activities found)
                found.activities()
                        .forEach(each ->
                                activities.add(
                                        new ShardActivity(answer.table(), answer.shard(), each)));
            else if (answer.outcome() instanceof Refusal refused
                    && refused.code() == ErrorCode.INCOMPATIBLE_VERSION)
                throw CapstanException.of(refused);
            else if (!answer.isDenied()) silent.add(answer.shard());
        }
        activities.sort(Comparator.comparing(each -> each.activity().transaction()));
        return new ActivityReport(activities, silent);
    }

    /// The commit timestamp of a transaction that wrote; empty if it has not committed so far.
    /// Changes nothing. Fails if a shard that may know does not answer.
    public Optional<HybridTime> findCommit(TransactionId id) {
        Optional<HybridTime> time =
                commitTime(askAllShards(new TransactionQuery.FindOutcome(Attempt.all(id))));
        if (time.isEmpty()) requireOutcomesSince(id);
        return time;
    }

    /// The outcomes that a table had decided go with it when a copy replaces it.
    private void requireOutcomesSince(TransactionId id) {
        for (TableCopy copy : client.catalog(ReadOptions.DEFAULT).copies())
            if (copy.stage() == TableCopy.Stage.SWITCHED
                    && copy.source().policy().has(Trait.TRANSACTIONS)
                    && id.startMillis() <= copy.completeAt().millis())
                throw CapstanException.refused(
                        ErrorCode.FORGOTTEN,
                        "table '"
                                + copy.source().name()
                                + "' was replaced by a copy after the transaction began, and may have had its outcome; read the data to find out");
    }

    /// Settles an unknown outcome: like [#findCommit], but if the result is empty, the transaction
    /// can never commit any more. In a secure cluster, only the client that began it and
    /// administrators of all tables can abort it.
    public Optional<HybridTime> resolve(TransactionId id) {
        Optional<HybridTime> time =
                commitTime(askAllShards(new TransactionQuery.FindOutcome(Attempt.all(id))))
                        .or(() ->
                                commitTime(
                                        askAllShards(
                                                new TransactionCommand.Abort(
                                                        Requests.UNNUMBERED,
                                                        Attempt.all(id),
                                                        RESOLVED))));
        if (time.isEmpty()) requireOutcomesSince(id);
        return time;
    }

    private static Optional<HybridTime> commitTime(List<ShardAnswer> answers) {
        for (ShardAnswer answer : answers)
            if (answer.result() instanceof TransactionResult.Committed committed)
                return Optional.of(committed.time());
        for (ShardAnswer answer : answers) {
            if (answer.result() == null) throw CapstanException.of(answer.outcome());
            if (answer.result() instanceof TransactionResult.Aborted aborted
                    && aborted.code() == ErrorCode.FORGOTTEN)
                throw CapstanException.of(aborted.asRefusal());
        }
        return Optional.empty();
    }

    /// A shard that a split has made meanwhile would be left out, so then all are asked again.
    private List<ShardAnswer> askAllShards(Operation operation) {
        for (int round = 1; ; round++) {
            List<ShardAnswer> answers = askListedShards(operation);
            if (answers.stream().allMatch(ShardAnswer::hasListedBounds)) return answers;
            if (round == MAX_LISTINGS)
                throw CapstanException.refused(
                        ErrorCode.SHARD_MOVED,
                        "shards keep being split or merged; try again later");
            connection.runtime().sleep(LISTING_PAUSE);
        }
    }

    private List<ShardAnswer> askListedShards(Operation operation) {
        Map<TableId, TableEntry> tables = new TreeMap<>();
        for (TableEntry table : client.tables())
            if (TransactionalTables.refusal(table).isEmpty()) tables.put(table.id(), table);
        List<CompletionStage<ShardAnswer>> answers = new ArrayList<>();
        for (ShardDescriptor shard : client.shards()) {
            TableEntry table = tables.get(shard.table());
            if (table != null)
                answers.add(
                        client.send(table.id(), shard.shard(), Consistency.LINEARIZABLE, operation)
                                .thenApply(
                                        result -> new ShardAnswer(table, shard, result.outcome())));
        }
        return answers.stream().map(CapstanClient::await).toList();
    }

    /// Tells `commit` whether the cluster can check locks on absent keys, and expiries during a
    /// commit.
    CompletionStage<HybridTime> withStricterCommits(
            Function<Boolean, CompletionStage<HybridTime>> commit) {
        if (hasStricterCommits) return commit.apply(true);
        return new FeatureCheck(client, Feature.STRICTER_COMMITS)
                .ifActive(() -> hasStricterCommits = true)
                .thenCompose(unused -> commit.apply(hasStricterCommits));
    }

    /// @deprecated use [#sendOnce]
    @Deprecated
    @Internal
    public CompletionStage<Outcome> readOnce(
            TableId table, TransactionQuery.Read read, Duration deadline) {
        return sendOnce(table, read, deadline).thenApply(NodeOutcome::toPublic);
    }
}
