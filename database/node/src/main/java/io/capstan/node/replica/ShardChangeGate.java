package io.capstan.node.replica;

import io.capstan.core.Bytes;
import io.capstan.core.request.AdminOperation.ChangeShard;
import io.capstan.core.request.AdminOperation.FindMiddleKey;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.ShardChange;
import io.capstan.core.time.HybridTime;
import io.capstan.storage.shard.ShardStore;
import io.capstan.storage.shard.SplitsAndMerges;
import io.capstan.transaction.participant.ParticipantContext;
import java.util.List;
import java.util.Optional;

/// Checks the steps of splits and merges against a replica's applied state, before the protocol
/// appends them. Nothing can refuse a step once it is in the log.
///
/// The checks hold for one epoch, and the protocol appends the step only in that epoch. Every step
/// may be asked for again; [#afterEpoch] has the answers once its epoch is used up.
///
/// `CAP-1501` means that the caller may try again, `CAP-1309` that it should give up.
final class ShardChangeGate {
    private final ReplicaSlot<?> slot;
    private final ParticipantContext context;
    private final TransactionDrain drain;

    ShardChangeGate(ReplicaSlot<?> slot, ParticipantContext context) {
        this.slot = slot;
        this.context = context;
        drain = new TransactionDrain(slot, context);
    }

    /// Returns false if the request is not the gate's business.
    boolean takes(Request request) {
        if (request.operation() instanceof ChangeShard step) requested(request, step);
        else if (request.operation() instanceof FindMiddleKey) answerMiddleKey(request);
        else return drain.holdsBack(request);
        return true;
    }

    boolean isDraining() {
        return drain.isRunning();
    }

    /// Time has passed. Returns whether further ticks are needed.
    boolean tick() {
        return drain.tick();
    }

    private void answerMiddleKey(Request request) {
        if (!slot.leads()) {
            context.submit(request);
        } else if (slot.store.splitsAndMerges().awaitsWrite()) {
            context.answer(request, busy("is changing its bounds"));
        } else if (!context.canStartRead()) {
            context.answer(request, busy("has too many open reads"));
        } else {
            slot.store.findMiddleKey(
                    (job, then) -> context.startRead(job, _ -> then.run()),
                    key ->
                            context.answer(
                                    request,
                                    key.map(this::answerWith)
                                            .orElseGet(() ->
                                                    impossible(
                                                            "has fewer than two rows; name a key"))));
        }
    }

    private void requested(Request request, ChangeShard step) {
        long epoch = slot.store.descriptor().epoch();
        boolean frozenByStep =
                slot.store.splitsAndMerges().frozenEpoch() == step.expectedEpoch() + 1;
        if (!slot.leads()) context.submit(request);
        else if (frozenByStep && step.change() instanceof ShardChange.Cancel)
            submit(request, new ChangeShard(epoch, step.change()));
        else if (epoch > step.expectedEpoch())
            context.answer(request, afterEpoch(step.change(), frozenByStep));
        else
            refusal(step)
                    .ifPresentOrElse(
                            refused -> context.answer(request, refused),
                            () -> submit(request, step));
    }

    private NodeOutcome afterEpoch(ShardChange change, boolean frozenByStep) {
        HybridTime stamp = slot.store.appliedStamp();
        return switch (change) {
            case ShardChange.Split _, ShardChange.Merge _ ->
                    context.done(new Result.AdminCompleted(slot.store.descriptor().epoch()), stamp);
            case ShardChange.Freeze _ ->
                    frozenByStep ? frozenState() : impossible("has changed meanwhile; try again");
            case ShardChange.Cancel _ -> context.done(Result.WRITTEN, stamp);
        };
    }

    private void submit(Request request, ChangeShard step) {
        Runnable append =
                () ->
                        context.submit(
                                request.withOperation(step.checkedAt(slot.store.appliedIndex())));
        if (!step.change().needsDrain()) append.run();
        else drain.start(request, firstLeavingKey(step.change()), append, this::busy);
    }

    private Bytes firstLeavingKey(ShardChange change) {
        return change instanceof ShardChange.Split split ? split.boundary() : Bytes.EMPTY;
    }

    private Optional<NodeOutcome> refusal(ChangeShard step) {
        ShardStore store = slot.store;
        if (store.descriptor().epoch() < step.expectedEpoch()
                || store.splitsAndMerges().awaitsWrite())
            return Optional.of(busy("has not applied epoch " + step.expectedEpoch() + " yet"));
        if (store.splitsAndMerges().frozenEpoch() != 0)
            return Optional.of(busy("is frozen for another merge"));
        return switch (step.change()) {
            case ShardChange.Split split -> refusal(split);
            case ShardChange.Freeze _ ->
                    store.splitsAndMerges().fitsMerge()
                            ? Optional.empty()
                            : Optional.of(rightTooLarge());
            case ShardChange.Merge _ ->
                    store.estimatedBytes() <= SplitsAndMerges.MAX_MERGE_LEFT_BYTES
                            ? Optional.empty()
                            : Optional.of(tooLarge("left", SplitsAndMerges.MAX_MERGE_LEFT_BYTES));
            case ShardChange.Cancel _ -> Optional.empty();
        };
    }

    private Optional<NodeOutcome> refusal(ShardChange.Split split) {
        KeyRange range = slot.store.descriptor().range();
        if (!range.contains(split.boundary()) || range.from().equals(split.boundary()))
            return Optional.of(impossible("cannot be divided at " + split.boundary()));
        // This node would not start the new replica, and may be the only one that has the rows.
        if (slot.mayHaveLostRecordsOf.test(split.right()))
            return Optional.of(
                    impossible(
                            "cannot use the id "
                                    + split.right()
                                    + ", because the log of its leader was once damaged; try again"));
        return Optional.empty();
    }

    private NodeOutcome frozenState() {
        if (slot.store.hasPending()) return busy("has not written its frozen state yet");
        return slot.store
                .splitsAndMerges()
                .export(SplitsAndMerges.MAX_MERGE_BYTES)
                .map(this::answerWith)
                .orElseGet(this::rightTooLarge);
    }

    private NodeOutcome answerWith(Bytes value) {
        Row row = new Row(Bytes.ofLong(slot.shard().value()), value, slot.store.appliedStamp());
        return context.done(new Result.Rows(List.of(row), Bytes.EMPTY), row.version());
    }

    private NodeOutcome rightTooLarge() {
        return tooLarge("right", SplitsAndMerges.MAX_MERGE_BYTES);
    }

    private NodeOutcome tooLarge(String side, long limit) {
        return impossible(
                "is too large for the "
                        + side
                        + " side of a merge, which may hold "
                        + (limit >> 20)
                        + " MiB including old versions of rows");
    }

    private NodeOutcome busy(String why) {
        return new Refusal(ErrorCode.MEMBER_CHANGE_REFUSED, "shard " + slot.shard() + " " + why);
    }

    private NodeOutcome impossible(String why) {
        return new Refusal(ErrorCode.ALTER_REFUSED, "shard " + slot.shard() + " " + why);
    }
}
