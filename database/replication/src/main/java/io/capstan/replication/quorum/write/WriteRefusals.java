package io.capstan.replication.quorum.write;

import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.ConflictRule;
import io.capstan.replication.quorum.register.RegisterCoordinator;
import io.capstan.replication.quorum.state.MutationLog;
import io.capstan.replication.quorum.state.QuorumMark;
import io.capstan.replication.quorum.state.QuorumState;
import java.util.Optional;

/// Decides whether to refuse a write: because of the table's rules, the client's clock, the load of
/// this node, or too few live replicas. A refused write has had no effect.
final class WriteRefusals {
    private final QuorumState state;
    private final MutationLog log;
    private final RegisterCoordinator registers;
    private final SpareSelector spareSelector;

    /// How far a client's clock may be ahead of this node's, in milliseconds.
    private final long maxAheadMillis;

    WriteRefusals(
            QuorumState state,
            MutationLog log,
            RegisterCoordinator registers,
            SpareSelector spareSelector) {
        this.state = state;
        this.log = log;
        this.registers = registers;
        this.spareSelector = spareSelector;
        maxAheadMillis = 2 * state.options.maxClockErrorMillis();
    }

    /// The reason to refuse this write; empty if it is accepted. `waiting`: how many writes are
    /// pending here.
    Optional<Outcome.Refused> check(
            Request request, Command.ConditionalWrite operation, int waiting) {
        return checkOperation(operation)
                .or(() -> checkTime(operation.tag()))
                .or(() -> checkNode(operation, waiting))
                .or(() -> state.localQuorums.refusal(request))
                .or(() -> checkReplicas(request));
    }

    /// Checks the rules of the table.
    private Optional<Outcome.Refused> checkOperation(Command.ConditionalWrite operation) {
        if (!operation.conditions().isEmpty() && !state.sizes.isConditional())
            return refused(
                    ErrorCode.LEVEL_UNAVAILABLE,
                    "a conditional write needs a table with one order of all writes to a row; use"
                            + " one with conditional=on, or with replication=raft");
        if (state.sizes.isConditional() && operation.keys().stream().distinct().count() > 1)
            return refused(
                    ErrorCode.TOO_MANY_PARTS,
                    "a request to a table with conditional=on can change one row only; send one"
                            + " request per row");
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

    private Optional<Outcome.Refused> checkTime(RequestTag tag) {
        long ahead = tag.startTime().millis() - state.now.wall().millis();
        if (ahead > maxAheadMillis)
            return refused(
                    ErrorCode.CLOCK_AHEAD,
                    "the client's clock is "
                            + ahead
                            + " ms ahead of this node's, and at most "
                            + maxAheadMillis
                            + " ms are allowed: its write would win over later ones. Correct the"
                            + " client's clock");
        if (!tag.startTime().equals(HybridTime.ZERO) && -ahead > state.versionAgeMillis) {
            state.mark(QuorumMark.TOO_OLD);
            return refused(
                    ErrorCode.EXPIRED,
                    "the write began "
                            + -ahead
                            + " ms ago by its client's clock, longer than the table's version_age"
                            + " of "
                            + state.versionAgeMillis
                            + " ms; retry, and check that clock");
        }
        if (state.now.hybrid().isAfter(tag.expiry()))
            return refused(ErrorCode.EXPIRED, "the deadline had passed on arrival; retry");
        return Optional.empty();
    }

    private Optional<Outcome.Refused> checkNode(Command.ConditionalWrite operation, int waiting) {
        if (state.sizes.isConditional() && registers.isFull())
            return refused(
                    ErrorCode.OVERLOADED,
                    registers.pending()
                            + " conditional requests are pending at "
                            + state.node
                            + "; retry later");
        if (!state.diskLevel.takes(operation))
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

    private Optional<Outcome.Refused> checkReplicas(Request request) {
        int needed = state.sizes.writeQuorum(request.replicaCount());
        if (needed > state.replicas())
            return refused(
                    ErrorCode.LEVEL_UNAVAILABLE,
                    "the write asks for "
                            + needed
                            + " replicas and the row has "
                            + state.replicas()
                            + "; ask for at most "
                            + state.replicas());
        boolean enough =
                spareSelector.areAllowedFor(request)
                        ? spareSelector.hasLiveSloppyQuorum(needed)
                        : state.hasLiveQuorum(needed);
        if (enough) return Optional.empty();
        state.mark(QuorumMark.REFUSED_TOO_FEW_ALIVE);
        return refused(
                ErrorCode.NO_QUORUM,
                "shard "
                        + state.shard()
                        + " needs "
                        + needed
                        + " of "
                        + state.replicas()
                        + " replicas to hold a write: "
                        + state.describeLiveness()
                        + ". Retry, or ask for fewer replicas");
    }

    private static Optional<Outcome.Refused> refused(ErrorCode code, String text) {
        return Optional.of(new Outcome.Refused(code, text));
    }
}
