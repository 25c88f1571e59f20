package io.capstan.replication.merge;

import static io.capstan.core.request.Refusal.refused;

import io.capstan.core.Bytes;
import io.capstan.core.crdt.CrdtWrite;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.RequestTag;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.ConflictRule;
import java.util.Optional;

/// The reasons to refuse a write that hold in every leaderless table. Each check is empty if the
/// write passes it.
public record WriteChecks(ReplicaState<?> state, LocalLog log) {
    public Optional<Refusal> ofRows(Command.ConditionalWrite operation) {
        if (state.policy.conflict() == ConflictRule.CRDT) {
            Optional<Refusal> invalid = CrdtWrite.refusal(operation.mutations());
            if (invalid.isPresent()) return invalid;
        }
        if (state.policy.conflict() == ConflictRule.SIBLINGS)
            for (Mutation mutation : operation.mutations())
                if (mutation instanceof Mutation.Delete && mutation.context().isEmpty())
                    return refused(
                            ErrorCode.CONTEXT_REFUSED,
                            "a deletion needs a context that names what it deletes; read "
                                    + mutation.key()
                                    + " and delete with the context of that read");
        for (Bytes key : operation.keys())
            if (!state.descriptor.range().contains(state.descriptor.partitioning().routingKey(key)))
                return refused(
                        ErrorCode.SHARD_MOVED,
                        "key "
                                + key
                                + " is not in "
                                + state.shard()
                                + "; retry, the request will be routed to the key's shard");
        return Optional.empty();
    }

    public Optional<Refusal> ofTime(RequestTag tag) {
        long ahead = tag.startTime().millis() - state.now.wall().millis();
        long maxAheadMillis = 2 * state.options.maxClockErrorMillis();
        if (ahead > maxAheadMillis)
            return refused(
                    ErrorCode.CLOCK_AHEAD,
                    "the client's clock is "
                            + ahead
                            + " ms ahead of this node's, and at most "
                            + maxAheadMillis
                            + " ms are allowed: its write would win over later ones. Correct the"
                            + " client's clock");
        if (isTooOld(tag))
            return refused(
                    ErrorCode.EXPIRED,
                    "the write began "
                            + -ahead
                            + " ms ago by its client's clock, longer than the table's version_age"
                            + " of "
                            + state.versionAgeMillis
                            + " ms; retry, and check that clock");
        if (state.now.hybrid().isAfter(tag.expiry()))
            return refused(ErrorCode.EXPIRED, "the deadline had passed on arrival; retry");
        return Optional.empty();
    }

    /// Whether the write might undo a later deletion that is already forgotten.
    public boolean isTooOld(RequestTag tag) {
        return !tag.startTime().equals(HybridTime.ZERO)
                && state.now.wall().millis() - tag.startTime().millis() > state.versionAgeMillis;
    }

    /// `waiting`: how many writes are pending here.
    public Optional<Refusal> ofNode(Command.ConditionalWrite operation, int waiting) {
        if (!state.hasRoomFor(operation))
            return refused(
                    ErrorCode.DISK_FULL,
                    "the disk of "
                            + state.node
                            + " is full, so it accepts no writes; "
                            + (state.diskLevel.takesDeletions()
                                    ? "delete rows, drop tables or free space there"
                                    : "free space there")
                            + ", or write through another node");
        if (state.diskStalled || log.isStoreBehind())
            return refused(
                    ErrorCode.DISK_STALLED,
                    "the "
                            + (state.diskStalled ? "disk" : "store")
                            + " of "
                            + state.node
                            + " is too slow at the moment; write through another node");
        if (waiting >= state.options.maxUncommittedEntries())
            return refused(
                    ErrorCode.OVERLOADED,
                    waiting + " writes are waiting at " + state.node + "; retry later");
        return Optional.empty();
    }
}
