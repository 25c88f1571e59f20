package io.capstan.transaction.coordinator;

import io.capstan.core.Invariant;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.ReadWriteSet;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.ServiceCall;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Attempt;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.core.transaction.Staging;
import io.capstan.kernel.actor.Actor;
import io.capstan.kernel.actor.ActorInput;
import io.capstan.kernel.actor.ActorStatus;
import io.capstan.kernel.actor.Message;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.storage.shard.PartInDoubt;
import io.capstan.storage.shard.UnfinishedCommit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// The actor that coordinates the transactions whose requests arrive at this node. It sends no
/// messages of its own, only requests to shards, so it works with any message type.
public final class TransactionCoordinator<M extends Message> implements Actor<M> {
    /// The host fires this timer after [#resolve] and [#finish].
    public static final Timer RECOVER = new Timer("recover");

    /// How often and how long a request waits for a table that is not in the catalog yet.
    private static final int CATALOG_WAITS = 10;

    private static final long CATALOG_WAIT_MILLIS = 100;

    private final ShardDirectory directory;
    private final ShardCalls calls;
    private final CommitFinisher finisher;
    private final FreshTimes freshTimes;
    private final TwoPhaseProtocol twoPhase;
    private final VotingProtocol voting;
    private final List<Runnable> recoveries = new ArrayList<>();

    /// `client` names the coordinator's requests; it is drawn anew for every process.
    public TransactionCoordinator(NodeId self, ClientId client, ShardDirectory directory) {
        this.directory = directory;
        calls = new ShardCalls(self, client);
        finisher = new CommitFinisher(calls, directory);
        freshTimes = new FreshTimes(calls, directory);
        twoPhase = new TwoPhaseProtocol(calls, directory, finisher);
        voting = new VotingProtocol(calls, directory, finisher, twoPhase);
    }

    private AtomicCommit protocol(CommitRequest commit) {
        return switch (commit.protocol()) {
            case TWO_PHASE -> commit.shortcuts().byVotes() ? voting : twoPhase;
            case THREE_PHASE -> voting;
        };
    }

    /// Whether a client's request goes to the coordinator instead of the router. The router itself
    /// hands over the plain requests whose keys a split has divided.
    public static boolean coordinates(Request request) {
        return request.operation() instanceof CommitRequest
                || request.operation() instanceof TransactionQuery.Read
                || request.operation() instanceof TransactionQuery.FindFreshTime;
    }

    /// In its next step, finds out the outcome of a prepared part.
    public void resolve(PartInDoubt doubt) {
        // Until it votes, a shard of a three-phase commit is its own decider.
        AtomicCommit protocol = doubt.vote().isPresent() ? voting : twoPhase;
        recoveries.add(() -> protocol.recover(doubt));
    }

    /// In its next step, finishes a commit in all its shards.
    public void finish(ShardId keeper, UnfinishedCommit commit) {
        recoveries.add(() -> finisher.finish(List.of(keeper), commit));
    }

    @Override
    public void on(CurrentTime now, ActorInput<M> input, Outbox<M> out) {
        calls.startStep(now, out);
        if (input instanceof ActorInput.RequestReceived<M>(Request request))
            start(request, CATALOG_WAITS);
        else if (input instanceof ActorInput.CallAnswered<M>(RequestId id, NodeOutcome outcome))
            calls.answered(id, outcome);
        else {
            recoveries.forEach(Runnable::run);
            recoveries.clear();
            calls.runDue();
        }
    }

    private void start(Request request, int waitsLeft) {
        if (request.operation() instanceof TransactionQuery.FindFreshTime(List<String> tables)) {
            freshTimes.find(request, tables);
            return;
        }
        Optional<TableId> unknown = unknownTable(request);
        if (unknown.isPresent()) awaitCatalog(request, unknown.get(), waitsLeft);
        else
            PageDivision.neededBy(request, calls, directory)
                    .ifPresentOrElse(
                            division -> division.start(divided -> start(divided, waitsLeft)),
                            () -> carryOut(request));
    }

    private void carryOut(Request request) {
        switch (request.operation()) {
            case CommitRequest commit -> commit(request, commit);
            case TransactionQuery.Read read ->
                    new MultiShardRead(
                                    calls,
                                    shardsOf(request),
                                    request,
                                    read,
                                    directory.hasFreshSnapshots())
                            .start();
            case Query.Get get ->
                    new DividedGet(
                                    calls,
                                    shardsOf(request),
                                    request,
                                    get.keys(),
                                    rows -> reply(request, rows))
                            .start();
            case Command write ->
                    new DividedBatch(
                                    calls,
                                    directory,
                                    (rows, batch, then) ->
                                            batchCommit(request, rows).start(batch, then),
                                    request,
                                    write)
                            .start();
            case Query _, AdminOperation _, ServiceCall _ ->
                    throw Invariant.violation("%s needs no coordinator", request.id());
        }
    }

    private TableShards shardsOf(Request request) {
        return new TableShards(directory, request.table());
    }

    private void reply(Request get, NodeOutcome outcome) {
        if (outcome instanceof Outcome.Done done && directory.hasCommitWait(get.table()))
            calls.replyWhenPast(get, done.stamp(), outcome);
        else calls.reply(get, outcome);
    }

    private TwoPhaseCommit batchCommit(Request request, ReadWriteSet rows) {
        CommitRequest commit =
                new CommitRequest(
                        Attempt.first(calls.newTransaction()),
                        0,
                        true,
                        List.of(new CommitRequest.TablePart(request.table(), rows)),
                        List.of(),
                        HybridTime.ZERO,
                        directory.hasCommitWait(request.table()));
        return new TwoPhaseCommit(
                calls, directory, finisher, request, commit, shardsOf(request).divide(rows));
    }

    private Optional<TableId> unknownTable(Request request) {
        if (!(request.operation() instanceof CommitRequest commit))
            return directory.hasAllShards(request.table())
                    ? Optional.empty()
                    : Optional.of(request.table());
        for (CommitRequest.TablePart part : commit.tables())
            if (!directory.hasAllShards(part.table())) return Optional.of(part.table());
        return Optional.empty();
    }

    private void awaitCatalog(Request request, TableId table, int waitsLeft) {
        directory.refresh();
        if (waitsLeft > 0) calls.after(CATALOG_WAIT_MILLIS, () -> start(request, waitsLeft - 1));
        else if (!directory.shardsOf(table).isEmpty() || directory.predates(table))
            calls.reply(
                    request,
                    new Refusal(
                            ErrorCode.SHARD_MOVED,
                            "this node does not know all shards of table "
                                    + table
                                    + " yet; retry"));
        else
            calls.reply(
                    request,
                    new Refusal(
                            ErrorCode.UNKNOWN_TABLE,
                            "there is no table " + table + "; it may have been dropped"));
    }

    private void commit(Request request, CommitRequest commit) {
        Map<ShardId, ReadWriteSet> rows = new LinkedHashMap<>();
        int parts = 0;
        for (CommitRequest.TablePart part : commit.tables()) {
            Map<ShardId, ReadWriteSet> divided =
                    new TableShards(directory, part.table()).divide(part.rows());
            parts += divided.size();
            rows.putAll(divided);
        }
        boolean onlyWaits =
                rows.isEmpty() && commit.preparedShards().isEmpty() && commit.commitWait();
        if (onlyWaits) calls.replyWhenPast(request, commit.after(), readOnlyCommit(commit.after()));
        else if ((rows.isEmpty() && !mayLackRows(commit)) || rows.size() != parts)
            calls.reply(
                    request,
                    new Refusal(
                            ErrorCode.MALFORMED,
                            "a commit needs at least one key, and must name each table once"));
        else if (commit.staging().isPresent())
            new StagingStep(calls, request, commit).start(commit.staging().get(), rows);
        else if (ShardCalls.mayBeForgottenAt(request, request.tag().expiry()))
            calls.reply(request, ShardCalls.TOO_LATE);
        else protocol(commit).commit(request, commit, rows);
    }

    /// The seal and the commit of a transaction whose rows are all staged.
    private static boolean mayLackRows(CommitRequest commit) {
        return !commit.preparedShards().isEmpty()
                && commit.protocol() == CommitProtocol.TWO_PHASE
                && commit.staging().map(Staging.Seal.class::isInstance).orElse(commit.isLastPart());
    }

    private static NodeOutcome readOnlyCommit(HybridTime time) {
        return ShardCalls.withoutPosition(new TransactionResult.Committed(time, List.of()), time);
    }

    @Override
    public ActorStatus status() {
        return new ActorStatus(
                "coordinator", 0, 0, 0, 0, NodeId.NONE, "calls=" + calls.openCalls());
    }

    @Override
    public void checkInvariants() {
        twoPhase.checkInvariants();
    }
}
