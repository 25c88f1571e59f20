package io.capstan.replication.merge;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.format.Feature;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.trace.TraceContext;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.kernel.cell.LostReplicaRows;
import io.capstan.kernel.members.MembershipTransition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Writes a leaderless shard's row in the system table, which decides its members. Every change is
/// conditional on the row that this replica uses, and one runs at a time.
public final class DescriptorUpdates {
    /// The deadline of one change of the shard's row.
    private static final long CHANGE_TIMEOUT_MILLIS = 5_000;

    private static final long RETRY_PAUSE_NANOS = 500_000_000;

    /// A change of the shard's row that the system group has not answered yet. `requester`: the
    /// request that waits for it, if any.
    private record PendingChange(
            RequestId callId, ShardDescriptor next, Optional<RequestId> requester) {}

    private final ReplicaState<?> state;
    private final LocalLog log;
    private final Consumer<ShardDescriptor> adopt;
    private final ClientId client;
    private long lastCall;
    private long nextAttemptNanos = Long.MIN_VALUE;
    private @Nullable PendingChange pendingChange;

    /// `adopt` gets every row that the system group has confirmed.
    public DescriptorUpdates(ReplicaState<?> state, LocalLog log, Consumer<ShardDescriptor> adopt) {
        this.state = state;
        this.log = log;
        this.adopt = adopt;
        client = new ClientId(state.random.stream("members").nextLong());
    }

    public boolean isPending() {
        return pendingChange != null;
    }

    /// Makes this new replica a full member. After a failed attempt it only sets the timer
    /// [ReplicaState#TIMEOUT]; call it again then.
    public void completeReplacement() {
        if (state.nanos() < nextAttemptNanos)
            state.scheduleTimeout(nextAttemptNanos - state.nanos());
        else
            updateCatalog(
                    MembershipTransition.completeReplacement(state.descriptor, state.self),
                    Optional.empty());
    }

    public void changeRequested(Request request, AdminOperation.ChangeMembers change) {
        if (change.expectedEpoch() != state.epoch()) {
            refuse(request, "is in epoch " + state.epoch() + ", not " + change.expectedEpoch());
            return;
        }
        if (pendingChange != null) {
            refuse(request, "is changing its members already");
            return;
        }
        switch (MembershipTransition.plan(
                state.descriptor, change.changes(), state.policy.sloppy())) {
            case MembershipTransition.Impossible(String why) -> refuse(request, why);
            case MembershipTransition.Next(ShardDescriptor next) -> {
                if (next.epoch() == state.epoch()) replyCompleted(request.id());
                else updateCatalog(next, Optional.of(request.id()));
            }
        }
    }

    private void refuse(Request request, String why) {
        state.refuse(
                request.id(),
                ErrorCode.MEMBER_CHANGE_REFUSED,
                "shard " + state.shard() + " " + why + "; look up the shard and retry");
    }

    private void replyCompleted(RequestId asker) {
        ReadPosition reached = ReadPosition.atIndex(log.durable(), state.now.hybrid());
        state.out.reply(
                asker,
                new Outcome.Done(
                        new Result.AdminCompleted(state.epoch()),
                        state.shard(),
                        reached,
                        state.now.hybrid()));
    }

    private void updateCatalog(ShardDescriptor next, Optional<RequestId> asker) {
        Bytes key = CatalogKeys.shard(state.shard());
        RequestTag tag =
                new RequestTag(
                        new RequestId(client, ++lastCall),
                        lastCall,
                        state.now.hybrid().plusMillis(CHANGE_TIMEOUT_MILLIS));
        Bytes row = ShardDescriptorCodec.INSTANCE.encode(state.descriptor);
        List<Mutation> puts = new ArrayList<>(asker.isPresent() ? lossesIn(next) : List.of());
        puts.add(new Mutation.Put(key, ShardDescriptorCodec.INSTANCE.encode(next)));
        Command change =
                new Command.ConditionalWrite(tag, List.of(new Condition.ValueIs(key, row)), puts);
        pendingChange = new PendingChange(tag.id(), next, asker);
        state.out.call(
                new Request(
                        tag,
                        state.node,
                        TableId.SYSTEM,
                        ShardId.SYSTEM,
                        0,
                        Consistency.LINEARIZABLE,
                        SessionToken.NONE,
                        TraceContext.NONE,
                        change));
    }

    private List<Mutation> lossesIn(ShardDescriptor requested) {
        if (state.policy.conflict() != ConflictRule.CELLS
                || !state.version.allows(Feature.AVAILABLE_CONSTRAINTS)) return List.of();
        return LostReplicaRows.ofChange(state.descriptor, requested);
    }

    /// The system group has answered a change of the shard's row.
    public void catalogAnswered(RequestId call, NodeOutcome outcome) {
        PendingChange one = pendingChange;
        if (one == null || !one.callId.equals(call)) return;
        pendingChange = null;
        nextAttemptNanos = state.nanos() + RETRY_PAUSE_NANOS;
        boolean made =
                outcome instanceof Outcome.Done done && done.result() instanceof Result.Written;
        if (made) adopt.accept(one.next);
        if (outcome instanceof Outcome.Done done
                && done.result() instanceof Result.ConditionFailed failed)
            for (Row row : failed.actual())
                adopt.accept(ShardDescriptorCodec.INSTANCE.decode(row.value()));
        if (one.requester.isEmpty()) return;
        if (made) replyCompleted(one.requester.get());
        else state.out.reply(one.requester.get(), failureOf(outcome));
    }

    private NodeOutcome failureOf(NodeOutcome outcome) {
        if (outcome instanceof Outcome.Done)
            return new Refusal(
                    ErrorCode.MEMBER_CHANGE_REFUSED,
                    "shard "
                            + state.shard()
                            + " was changed by another request and is now in epoch "
                            + state.epoch()
                            + "; look up the shard and retry");
        return outcome;
    }
}
