package io.capstan.replication.quorum.repair;

import io.capstan.core.Bytes;
import io.capstan.core.actor.ActorAddress;
import io.capstan.core.log.FetchRequest;
import io.capstan.core.log.FetchResult;
import io.capstan.core.request.Query;
import io.capstan.core.time.DotSet;
import io.capstan.core.version.VersionedRow;
import io.capstan.replication.quorum.message.MerkleTree;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.state.MutationLog;
import io.capstan.replication.quorum.state.QuorumState;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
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

    /// The most rows read for one answer: the other replica may have far fewer in the same ranges.
    private static final int MAX_ROWS = 2 * MerkleTree.PART_ROWS;

    /// The most bytes of rows in one answer, by weight; at least one row is sent.
    private static final int MAX_BYTES = 256 << 10;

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
        Query part = new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, MAX_ROWS, question.after());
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
        List<VersionedRow> differing = new ArrayList<>();
        int bytes = 0;
        int next = 0;
        for (MerkleTree.Range range : question.ranges()) {
            int from = next;
            while (next < found.rows().size() && range.covers(routingKey(found, next))) next++;
            List<VersionedRow> ours = found.rows().subList(from, next);
            boolean seenWhole =
                    found.continuation().isEmpty() || !range.covers(found.continuation());
            seenWhole |= found.continuation().equals(range.endKey());
            if (seenWhole && MerkleTree.digest(ours) == range.digest()) continue;
            if (question.rootOnly()) return differingRows(asked, true, List.of(), question.after());
            for (int i = from; i < next; i++) {
                differing.add(found.rows().get(i));
                bytes += found.rows().get(i).weight();
                if (bytes >= MAX_BYTES && i + 1 < found.rows().size())
                    return differingRows(asked, false, differing, routingKey(found, i));
            }
            if (!seenWhole) return differingRows(asked, false, differing, found.continuation());
        }
        return differingRows(asked, false, differing, question.ranges().getLast().endKey());
    }

    private Bytes routingKey(FetchResult.Rows found, int at) {
        return state.descriptor.partitioning().routingKey(found.rows().get(at).key());
    }

    private QuorumMessage differingRows(
            PendingComparison asked, boolean descend, List<VersionedRow> rows, Bytes reached) {
        return new QuorumMessage.DifferingRows(
                asked.request.correlationId(), asked.held, descend, rows, reached);
    }
}
