package io.capstan.replication.quorum.register;

import io.capstan.core.Bytes;
import io.capstan.core.request.Query;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.VersionedRow;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.state.MutationLog;
import io.capstan.replication.quorum.state.QuorumState;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The acceptor of a register: promises ballots, and reports the version that it holds.
///
/// The version is read after the promise, from a state that includes everything accepted before it.
/// The answer is sent once the promise would survive a crash.
public final class Acceptor {
    /// Where to send the result of a lookup.
    private sealed interface Requester {
        /// `attempt`: the attempt that needs the result.
        record Local(RegisterOperation operation, int attempt) implements Requester {}

        record Remote(ActorAddress from, long correlationId, long ticket) implements Requester {}
    }

    private record Lookup(Bytes key, Requester requester) {}

    private final QuorumState state;
    private final MutationLog log;
    private final PromisedBallots promises;
    private final Map<Long, Lookup> lookups = new LinkedHashMap<>();

    public Acceptor(QuorumState state, MutationLog log, PromisedBallots promises) {
        this.state = state;
        this.log = log;
        this.promises = promises;
    }

    /// A proposer asks for a promise, or just for the version (a ballot of zero). While too many
    /// lookups are pending there is no answer, and the proposer tries again.
    public void prepareReceived(ActorAddress from, QuorumMessage.Prepare prepare) {
        if (lookups.size() >= state.options.maxPendingReads()) return;
        Bytes key = prepare.key();
        HybridTime ballot = prepare.ballot();
        boolean looks = ballot.equals(HybridTime.ZERO);
        if (looks || promises.promise(key, ballot))
            lookUp(
                    key,
                    new Requester.Remote(
                            from, prepare.correlationId(), looks ? 0 : log.coverBallot(ballot)));
        else
            state.out.send(
                    from, new QuorumMessage.Nack(prepare.correlationId(), promises.promised(key)));
    }

    /// Looks up the version for an operation that this replica coordinates; the ballot is already
    /// promised.
    void lookUpForOwnOperation(RegisterOperation operation) {
        lookUp(operation.key, new Requester.Local(operation, operation.attempts));
    }

    private void lookUp(Bytes key, Requester asker) {
        Query.Get query = new Query.Get(List.of(key));
        long from = promises.visibleFrom(key);
        lookups.put(state.out.fetch(new FetchRequest.Rows(query, from)), new Lookup(key, asker));
    }

    /// Whether the ticket was ours; `ballots` takes what was looked up for itself.
    public boolean fetched(long ticket, FetchResult answer, Proposer ballots) {
        Lookup lookup = lookups.remove(ticket);
        if (lookup == null) return false;
        if (!(answer instanceof FetchResult.Rows found)) return true;
        boolean accepted = hasAccepted(lookup.key, found.rows());
        switch (lookup.requester) {
            case Requester.Local(RegisterOperation operation, int attempt) -> {
                if (operation.attempts == attempt)
                    ballots.addHeldVersion(operation, state.self, found.rows(), accepted);
            }
            case Requester.Remote(ActorAddress from, long ask, long promise) -> {
                QuorumMessage told = new QuorumMessage.Promise(ask, found.rows(), accepted);
                if (log.isDurable(promise)) state.out.send(from, told);
                else state.out.sendWhenDurable(promise, from, told);
            }
        }
        return true;
    }

    private boolean hasAccepted(Bytes key, List<VersionedRow> rows) {
        return !rows.isEmpty()
                && promises.hasAccepted(key, rows.getFirst().versions().getFirst().stamp());
    }
}
