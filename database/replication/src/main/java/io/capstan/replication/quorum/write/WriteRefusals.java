package io.capstan.replication.quorum.write;

import static io.capstan.core.request.Refusal.refused;

import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.replication.merge.WriteChecks;
import io.capstan.replication.quorum.register.RegisterCoordinator;
import io.capstan.replication.quorum.state.MutationLog;
import io.capstan.replication.quorum.state.QuorumMark;
import io.capstan.replication.quorum.state.QuorumState;
import java.util.Optional;

/// Decides whether to refuse a write: because of the table's rules, the client's clock, the load of
/// this node, or too few live replicas. A refused write has had no effect.
final class WriteRefusals {
    private final QuorumState state;
    private final WriteChecks checks;
    private final RegisterCoordinator registers;
    private final SpareSelector spareSelector;

    WriteRefusals(
            QuorumState state,
            MutationLog log,
            RegisterCoordinator registers,
            SpareSelector spareSelector) {
        this.state = state;
        this.registers = registers;
        this.spareSelector = spareSelector;
        checks = new WriteChecks(state, log);
    }

    /// The reason to refuse this write; empty if it is accepted. `waiting`: how many writes are
    /// pending here.
    Optional<Refusal> check(Request request, Command.ConditionalWrite operation, int waiting) {
        return checkOperation(operation)
                .or(() -> checkTime(operation.tag()))
                .or(() -> checkNode(operation, waiting))
                .or(() -> state.localQuorums.refusal(request))
                .or(() -> checkReplicas(request));
    }

    /// Checks the rules of the table.
    private Optional<Refusal> checkOperation(Command.ConditionalWrite operation) {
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
        return checks.ofRows(operation);
    }

    private Optional<Refusal> checkTime(RequestTag tag) {
        if (checks.isTooOld(tag)) state.mark(QuorumMark.TOO_OLD);
        return checks.ofTime(tag);
    }

    private Optional<Refusal> checkNode(Command.ConditionalWrite operation, int waiting) {
        if (state.sizes.isConditional() && registers.isFull())
            return refused(
                    ErrorCode.OVERLOADED,
                    registers.pending()
                            + " conditional requests are pending at "
                            + state.node
                            + "; retry later");
        return checks.ofNode(operation, waiting);
    }

    private Optional<Refusal> checkReplicas(Request request) {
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
}
