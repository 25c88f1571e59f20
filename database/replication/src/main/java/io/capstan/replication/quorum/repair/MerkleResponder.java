package io.capstan.replication.quorum.repair;

import io.capstan.core.request.Query;
import io.capstan.core.time.DotSet;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.replication.merge.RowDifferences;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.state.MutationLog;
import io.capstan.replication.quorum.state.QuorumState;
import java.util.LinkedHashMap;
import java.util.Map;

/// Answers members that compare their rows with those of this replica ([MerkleSync]): which of
/// their ranges differ, and the rows of those.
///
/// The rows are read once everything in this replica's log is applied, and therefore durable. They
/// include writes accepted in an earlier epoch that the coordinator may not have acknowledged yet.
/// The replica's epoch is durable then, too: after an answer in an epoch, this replica accepts
/// nothing from earlier epochs, not even after a crash.
public final class MerkleResponder {
    /// The most requests in progress; further ones get no answer and are repeated.
    private static final int MAX_PENDING = 4;

    /// `held`: the mutations held here when the rows were read.
    private record PendingComparison(
            ActorAddress from, QuorumMessage.CompareRanges request, DotSet held) {}

    private final QuorumState state;
    private final MutationLog log;
    private final Map<Long, PendingComparison> fetching = new LinkedHashMap<>();

    public MerkleResponder(QuorumState state, MutationLog log) {
        this.state = state;
        this.log = log;
    }

    public void compareReceived(ActorAddress from, QuorumMessage.CompareRanges question) {
        if (fetching.size() >= MAX_PENDING || !log.isRecovered()) return;
        Query part = RowDifferences.rowsAfter(question.after());
        long ticket = state.out.fetch(new FetchRequest.Rows(part, log.last()));
        boolean begins = question.after().isEmpty();
        DotSet held = begins ? log.heldMutations().copy() : new DotSet();
        fetching.put(ticket, new PendingComparison(from, question, held));
    }

    /// Whether the ticket was ours.
    public boolean fetched(long ticket, FetchResult answer) {
        PendingComparison asked = fetching.remove(ticket);
        if (asked == null) return false;
        if (answer instanceof FetchResult.Rows found)
            state.out.send(asked.from, answer(asked, found));
        return true;
    }

    private QuorumMessage answer(PendingComparison asked, FetchResult.Rows found) {
        QuorumMessage.CompareRanges question = asked.request;
        RowDifferences differences =
                RowDifferences.find(
                        state.descriptor.partitioning(),
                        question.after(),
                        question.ranges(),
                        question.rootOnly(),
                        found);
        return new QuorumMessage.DifferingRows(
                question.correlationId(),
                asked.held,
                differences.leavesWanted(),
                differences.rows(),
                differences.reachedKey());
    }
}
