package io.capstan.replication.quorum.register;

import io.capstan.core.Bytes;
import io.capstan.core.request.Command;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.RowVersion;
import io.capstan.replication.quorum.state.QuorumMark;
import io.capstan.replication.quorum.state.QuorumState;
import java.util.List;
import java.util.Optional;

/// Computes the effect of a write on a register: the next value and the answer to the client, or
/// the answer that the register already gave.
final class RegisterUpdate {
    /// What to do with a write.
    sealed interface Decision {
        /// `writtenBallot`: the ballot under which its value was first written.
        record Propose(ProposedValue proposedValue, Result result, HybridTime writtenBallot)
                implements Decision {}

        /// The write has no effect in this attempt.
        record Refuse(Refusal why) implements Decision {}
    }

    private final QuorumState state;

    RegisterUpdate(QuorumState state) {
        this.state = state;
    }

    /// `newest`: the current version of the register; `ballot`: the ballot under which the write
    /// would be proposed.
    Decision decide(
            Command.ConditionalWrite operation, Optional<RowVersion> newest, HybridTime ballot) {
        RequestTag tag = operation.tag();
        Bytes key = operation.keys().getFirst();
        ProposedValue before =
                newest.map(version -> ProposedValue.of(version, ballot))
                        .orElseGet(() ->
                                new ProposedValue(
                                        tag.id(), ballot, Optional.empty(), ResultCache.EMPTY));
        Optional<HybridTime> answered = before.resultCache().resultOf(tag.id());
        if (answered.isPresent()) return repeatAnswer(key, before, answered.get());
        Optional<Decision> refused = refusalOf(tag, before.resultCache());
        if (refused.isPresent()) return refused.get();
        for (Condition condition : operation.conditions())
            if (!condition.holds(row(key, before)))
                return new Decision.Propose(
                        before.withResults(withResult(before, tag, HybridTime.ZERO)),
                        new Result.ConditionFailed(key, row(key, before).stream().toList()),
                        before.coordinatorTime());
        ResultCache results = withResult(before, tag, ballot);
        ProposedValue after =
                operation.mutations().isEmpty()
                        ? before.withResults(results)
                        : new ProposedValue(
                                tag.id(),
                                ballot,
                                value(operation.mutations()),
                                results,
                                expiry(operation.mutations()).resolve(ballot));
        return new Decision.Propose(after, Result.WRITTEN, ballot);
    }

    /// The request already has a result. If its condition failed, the answer shows the row as it is
    /// now.
    private Decision repeatAnswer(Bytes key, ProposedValue before, HybridTime answered) {
        state.mark(QuorumMark.CHANGE_REPEATED);
        Result result =
                answered.equals(HybridTime.ZERO)
                        ? new Result.ConditionFailed(key, row(key, before).stream().toList())
                        : Result.WRITTEN;
        return new Decision.Propose(before, result, answered);
    }

    /// An expired request is refused, because the register may have forgotten its result.
    private Optional<Decision> refusalOf(RequestTag tag, ResultCache results) {
        if (state.now.hybrid().isAfter(tag.expiry()))
            return refused(
                    ErrorCode.EXPIRED,
                    "the deadline of "
                            + tag.id()
                            + " passed before its row was free; read the row to see whether an"
                            + " earlier attempt took effect");
        if (results.hasForgotten(tag.id()))
            return refused(
                    ErrorCode.FORGOTTEN,
                    "the result of "
                            + tag.id()
                            + " is no longer stored, because its client no longer awaits it; read"
                            + " the row to see whether the request took effect");
        if (results.hasRoomFor(tag.id().client())) return Optional.empty();
        return refused(
                ErrorCode.OVERLOADED,
                "the row stores the results of at most "
                        + ResultCache.MAX_CLIENTS
                        + " clients and is full; retry when older results have expired");
    }

    private static Optional<Decision> refused(ErrorCode code, String text) {
        return Optional.of(new Decision.Refuse(new Refusal(code, text)));
    }

    /// Adds the result and drops expired ones. Two clocks may differ by twice the maximum error,
    /// and a retry may be checked by another node; hence the margin.
    private ResultCache withResult(ProposedValue before, RequestTag tag, HybridTime result) {
        long slack = 4 * state.options.maxClockErrorMillis();
        long horizon = Math.max(0, state.now.wall().millis() - slack);
        return before.resultCache()
                .withoutExpired(HybridTime.ofMillis(horizon))
                .withResult(tag, result);
    }

    private static Optional<Bytes> value(List<Mutation> mutations) {
        return switch (mutations.getLast()) {
            case Mutation.Put put -> Optional.of(put.value());
            case Mutation.Delete _ -> Optional.empty();
        };
    }

    private static Expiry expiry(List<Mutation> mutations) {
        return mutations.getLast() instanceof Mutation.Put put ? put.expiry() : Expiry.NONE;
    }

    private static Optional<Row> row(Bytes key, ProposedValue draft) {
        return draft.value()
                .map(value ->
                        new Row(key, value, draft.coordinatorTime(), Bytes.EMPTY, draft.expiry()));
    }
}
