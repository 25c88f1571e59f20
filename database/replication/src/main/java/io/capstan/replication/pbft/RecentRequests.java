package io.capstan.replication.pbft;

import io.capstan.core.Bytes;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Result;
import io.capstan.kernel.actor.CommandResult;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// What has become of the requests that no longer wait, by their digests. A request may arrive
/// after its batch, or be proposed after the replica has given it back.
final class RecentRequests {
    /// Beyond this the oldest are forgotten; one that comes again is ordered again.
    static final int MAX_REQUESTS = 4096;

    /// Larger outcomes are not remembered.
    private static final int MAX_OUTCOME_BYTES = 1024;

    sealed interface State {
        /// It has to be ordered again if it comes again.
        record Known() implements State {}

        /// The host will answer it when it is applied.
        record Applying() implements State {}

        record Applied(NodeOutcome outcome) implements State {}

        /// A read whose batch came first.
        record Unanswered(long index) implements State {}
    }

    static final State KNOWN = new State.Known();
    private static final State APPLYING = new State.Applying();

    private final LinkedHashMap<Bytes, State> states = new LinkedHashMap<>();
    private final Map<RequestId, Bytes> applying = new LinkedHashMap<>();

    @Nullable State of(Bytes digest) {
        return states.get(digest);
    }

    void put(Bytes digest, State state) {
        states.putLast(digest, state);
        if (states.size() > MAX_REQUESTS) states.pollFirstEntry();
    }

    void commandSubmitted(Bytes digest, RequestId id) {
        put(digest, APPLYING);
        Bytes other = applying.put(id, digest);
        if (other == null || other.equals(digest)) return;
        // With two commands of one id the outcomes cannot be told apart.
        applying.remove(id);
        put(other, KNOWN);
        put(digest, KNOWN);
    }

    void commandApplied(CommandResult result) {
        Bytes digest = applying.remove(result.command().tag().id());
        if (digest != null)
            put(digest, isKept(result.outcome()) ? new State.Applied(result.outcome()) : KNOWN);
    }

    private static boolean isKept(NodeOutcome outcome) {
        return !(outcome instanceof Outcome.Done done
                        && done.result() instanceof Result.ConditionFailed failed)
                || failed.actual().stream()
                                .mapToLong(row -> row.key().length() + row.value().length())
                                .sum()
                        <= MAX_OUTCOME_BYTES;
    }

    boolean isEmpty() {
        return states.isEmpty();
    }

    void clear() {
        states.clear();
        applying.clear();
    }
}
