package io.capstan.replication.quorum.read;

import io.capstan.core.Bytes;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.request.Query;
import io.capstan.core.time.DotSet;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.version.SeenRows;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.replication.merge.ReadPage;
import io.capstan.replication.quorum.message.QuorumMessage;
import io.capstan.replication.quorum.message.ReplicaFrontier;
import io.capstan.replication.quorum.state.ClosedTimestamps;
import io.capstan.replication.quorum.state.MutationLog;
import io.capstan.replication.quorum.state.QuorumState;
import io.capstan.replication.quorum.state.StabilityTracker;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// Reads this replica's own rows, for itself and for other coordinators, from a state that includes
/// everything that it has acknowledged. What it can prove is determined before the rows are read,
/// so the rows contain at least that.
public final class LocalReader {
    /// Where to send the rows.
    private sealed interface Requester {
        record Local(PendingRead reading, ReplicaFrontier frontier) implements Requester {}

        /// `answered`: the members whose rows these are merged with.
        record LocalScan(PendingRead reading, ReplicaFrontier frontier, Set<ReplicaId> answered)
                implements Requester {}

        record Remote(ActorAddress from, QuorumMessage.Read read, ReplicaFrontier frontier)
                implements Requester {}
    }

    private final QuorumState state;
    private final MutationLog log;
    private final ClosedTimestamps closedTimestamps;
    private final StabilityTracker stabilityTracker;
    private final Map<Long, Requester> fetching = new LinkedHashMap<>();

    public LocalReader(
            QuorumState state,
            MutationLog log,
            ClosedTimestamps closedTimestamps,
            StabilityTracker stabilityTracker) {
        this.stabilityTracker = stabilityTracker;
        this.state = state;
        this.log = log;
        this.closedTimestamps = closedTimestamps;
    }

    /// Looks up what this replica holds, for a read that it coordinates.
    void readOwn(PendingRead reading) {
        reading.completeUntil = closedTimestamps.completeUntil();
        long ticket =
                state.out.fetch(new FetchRequest.Rows(reading.query, indexToAwait(reading.query)));
        fetching.put(
                ticket,
                new Requester.Local(reading, frontier(LevelVerifier.isNeeded(reading.request))));
    }

    /// Cassandra shows a write before it is synced, and its applications count on reading at `ONE`
    /// what they have just written through another replica. So a read of cells also waits for the
    /// writes to its partition that are on their way to this disk.
    private long indexToAwait(Query query) {
        if (state.policy.conflict() != ConflictRule.CELLS || state.diskStalled)
            return log.durable();
        Bytes prefix =
                switch (query) {
                    case Query.Get get -> get.keys().getFirst();
                    case Query.Slice slice -> slice.head();
                    default -> Bytes.EMPTY;
                };
        return log.indexCovering(row -> row.key().startsWith(prefix));
    }

    /// Looks up what this replica holds, without deleted rows that all members hold that have
    /// answered.
    void readOwnLiveRows(PendingRead reading, Query.Scan scan) {
        reading.completeUntil = closedTimestamps.completeUntil();
        Set<ReplicaId> answered = new TreeSet<>(reading.answers.keySet());
        List<DotSet> readers = new ArrayList<>(answered.stream().map(reading::heldBy).toList());
        if (state.readsRegisters(reading.request))
            readers.addAll(stabilityTracker.finalMutations());
        ReplicaFrontier frontier = frontier(LevelVerifier.isNeeded(reading.request));
        fetching.put(
                fetchLiveRows(scan, readers), new Requester.LocalScan(reading, frontier, answered));
    }

    private long fetchLiveRows(Query.Scan scan, List<DotSet> readers) {
        return state.out.fetch(
                new FetchRequest.LiveRows(scan, log.durable(), state.now.hybrid(), readers));
    }

    /// Reads this replica's rows for another coordinator. While too many reads are in progress
    /// there is no answer, and the coordinator asks another replica.
    public void readFor(ActorAddress from, QuorumMessage.Read read) {
        if (fetching.size() >= state.options.maxPendingReads()) return;
        long ticket =
                read.liveRowsWanted()
                        .map(scan ->
                                fetchLiveRows(
                                        scan, List.of(stabilityTracker.heldBy(from.replica()))))
                        .orElseGet(() ->
                                state.out.fetch(
                                        new FetchRequest.Rows(read.query(), log.durable())));
        fetching.put(ticket, new Requester.Remote(from, read, frontier(read.withFrontier())));
    }

    /// Whether the ticket was ours; `reads` takes what was looked up for itself.
    public boolean fetched(long ticket, FetchResult answer, ReadCoordinator reads) {
        Requester asker = fetching.remove(ticket);
        if (asker == null) return false;
        SeenRows skipped = SeenRows.NONE;
        ReadPage page;
        switch (answer) {
            case FetchResult.Rows found -> page = new ReadPage(found.rows(), found.continuation());
            case FetchResult.LiveRows found -> {
                page = new ReadPage(found.rows(), found.continuation());
                skipped = found.skipped();
            }
            default -> {
                return true;
            }
        }
        switch (asker) {
            case Requester.Local(PendingRead reading, ReplicaFrontier proof) ->
                    reads.ownRowsRead(reading, page, proof);
            case Requester.LocalScan(
                            PendingRead reading,
                            ReplicaFrontier proof,
                            Set<ReplicaId> answered) ->
                    reads.ownLiveRowsRead(reading, page, skipped, proof, answered);
            case Requester.Remote(
                            ActorAddress from,
                            QuorumMessage.Read read,
                            ReplicaFrontier proof) ->
                    state.out.send(from, answer(read, page, proof));
        }
        return true;
    }

    private ReplicaFrontier frontier(boolean wanted) {
        return wanted ? closedTimestamps.frontier() : ReplicaFrontier.NONE;
    }

    private static QuorumMessage answer(
            QuorumMessage.Read read, ReadPage page, ReplicaFrontier proof) {
        return read.digestOnly()
                ? new QuorumMessage.Digest(read.correlationId(), page.digest(), proof)
                : new QuorumMessage.Rows(
                        read.correlationId(), page.rows(), page.continuation(), proof);
    }
}
