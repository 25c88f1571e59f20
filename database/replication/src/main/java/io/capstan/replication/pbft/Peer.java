package io.capstan.replication.pbft;

import io.capstan.core.Bytes;
import io.capstan.core.id.ReplicaId;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.replication.pbft.message.Chain;
import io.capstan.replication.pbft.message.Payload.BatchRequest;
import io.capstan.replication.pbft.message.Payload.History;
import io.capstan.replication.pbft.message.Payload.HistoryRequest;
import io.capstan.replication.pbft.message.Payload.NewView;
import io.capstan.replication.pbft.message.Payload.Suspect;
import io.capstan.replication.pbft.message.Payload.ViewChange;
import io.capstan.replication.pbft.message.Payload.Votes;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// What a member has last said. Each message replaces the last of its kind, so a liar cannot make a
/// replica keep more than one of each.
final class Peer {
    static final Votes SILENT = new Votes(0, 0, false, 0, Chain.EMPTY, Chain.EMPTY, 0, false);
    static final History NO_HISTORY = new History(Chain.EMPTY, List.of());

    private static final Comparator<Votes> AGE =
            Comparator.comparingLong(Votes::epoch)
                    .thenComparingLong(Votes::view)
                    .thenComparing(Votes::active)
                    .thenComparingLong(votes -> votes.committed().last())
                    .thenComparingLong(votes -> votes.accepted().last())
                    .thenComparingLong(Votes::prepared)
                    .thenComparingLong(Votes::stable);

    final ActorAddress address;
    final boolean isSelf;

    /// For the replica itself: the last ones that are durable.
    Votes votes = SILENT;

    private long votedNanos;
    boolean wantsVotes;
    @Nullable Suspect suspect;
    long suspectNanos;
    @Nullable ViewChange viewChange;
    boolean isViewChangeVerified;
    @Nullable NewView newView;

    /// Checking signatures is slow, so after a false one the peer has to wait.
    long noSignaturesUntilNanos = Long.MIN_VALUE;

    History history = NO_HISTORY;
    boolean lacksHistory;
    @Nullable HistoryRequest historyRequest;
    @Nullable BatchRequest batchRequest;

    private final LinkedHashSet<Bytes> requests = new LinkedHashSet<>();

    Peer(ActorAddress address, boolean isSelf) {
        this.isSelf = isSelf;
        this.address = address;
    }

    ReplicaId replica() {
        return address.replica();
    }

    /// The peer says that it has this request. The oldest ones are forgotten.
    void received(Bytes request) {
        requests.add(request);
        if (requests.size() > RecentRequests.MAX_REQUESTS) requests.removeFirst();
    }

    boolean hasReceived(Bytes request) {
        return requests.contains(request);
    }

    void forgetRequests() {
        requests.clear();
    }

    /// Older votes, late or replayed, change nothing for `keptNanos`. Then they count again, or one
    /// false message from the far future would silence its sender for ever.
    void voted(Votes latest, long nanos, long keptNanos) {
        if (AGE.compare(latest, votes) < 0 && nanos - votedNanos < keptNanos) return;
        votes = latest;
        votedNanos = nanos;
    }

    long committed() {
        return Math.max(votes.committed().last(), history.digests().last());
    }

    @Nullable Bytes committedAt(long sequence) {
        Bytes digest = votes.committed().at(sequence);
        return digest != null ? digest : history.digests().at(sequence);
    }

    boolean hasCommitted(long sequence, Bytes digest) {
        return Objects.equals(committedAt(sequence), digest);
    }

    boolean isIn(long epoch, long view) {
        return votes.epoch() == epoch && votes.view() == view && votes.active();
    }

    /// Whether it has sent PREPARE. Calling a batch committed implies every vote for it.
    boolean prepares(long epoch, long view, long sequence, Bytes digest) {
        return (isIn(epoch, view) && votes.accepted().has(sequence, digest))
                || hasCommitted(sequence, digest);
    }

    /// Whether it has sent COMMIT.
    boolean commits(long epoch, long view, long sequence, Bytes digest) {
        return (votes.prepared() >= sequence && prepares(epoch, view, sequence, digest))
                || hasCommitted(sequence, digest);
    }

    /// Whether its view changes will name this checkpoint or begin after it. One that a snapshot
    /// has carried past the checkpoint does not know its digest.
    boolean holdsCheckpoint(long sequence) {
        return votes.committed().at(sequence) != null || votes.stable() >= sequence;
    }
}
