package io.capstan.replication.pbft;

import io.capstan.replication.pbft.message.Batch;
import io.capstan.replication.pbft.message.Checkpoint;
import io.capstan.replication.pbft.message.Payload.BatchReply;
import io.capstan.replication.pbft.message.Payload.BatchRequest;
import io.capstan.replication.pbft.message.Payload.History;
import io.capstan.replication.pbft.message.Payload.HistoryRequest;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Fetches the batches that the replica has missed. It asks all witnesses for the digests of what
/// they have committed, and one of them for the batches; [Commitment] believes what f + 1 say. A
/// single batch whose digest is known may come from anybody.
final class CatchUp {
    /// Without progress in so many rounds, one witness that lacks the batches is reason enough for
    /// a snapshot.
    private static final int ROUNDS_BEFORE_SNAPSHOT = 4;

    private final PbftState state;
    private final Batches batches;
    private long askedAfter = -1;
    private long askedNanos;
    private int fruitlessRounds;
    private int source;
    private @Nullable BatchRequest wanted;
    private long wantedNanos;

    CatchUp(PbftState state, Batches batches) {
        this.state = state;
        this.batches = batches;
    }

    void on(Peer from, History history) {
        if (history.digests().first() != askedAfter + 1) return;
        state.mark(PbftMark.HISTORY_RECEIVED);
        from.history = history;
        from.lacksHistory = history.digests().digests().isEmpty();
    }

    void on(BatchReply reply) {
        Batch batch = reply.batch();
        if (new BatchRequest(batch.sequence(), batch.digest()).equals(wanted))
            batches.addFetched(batch);
    }

    void advance() {
        BatchRequest missing = batches.takeMissing();
        boolean isBehind = state.isBehind();
        if (isBehind) askForHistory();
        else if (askedAfter >= 0) forgetHistory();
        if (missing == null || (isBehind && fruitlessRounds == 0)) return;
        if (missing.equals(wanted) && state.nanos() - wantedNanos < 2 * state.heartbeatNanos)
            return;
        wanted = missing;
        wantedNanos = state.nanos();
        state.send(0, state.peers.otherWitnesses(), missing);
    }

    private void askForHistory() {
        Checkpoint committed = state.log.committed();
        if (askedAfter == committed.sequence()) {
            if (state.nanos() - askedNanos
                    < (2 * state.heartbeatNanos) << Math.min(fruitlessRounds, 2)) return;
            fruitlessRounds++;
            source++;
        } else {
            forgetHistory();
        }
        askedAfter = committed.sequence();
        askedNanos = state.nanos();
        List<Peer> ahead = state.peers.otherWitnesses();
        ahead.removeIf(peer -> peer.committed() <= askedAfter || state.isDead(peer));
        for (int i = 0; i < ahead.size(); i++)
            state.send(
                    ahead.get(i),
                    new HistoryRequest(
                            committed.sequence(),
                            committed.index(),
                            i == Math.floorMod(source, ahead.size())));
    }

    boolean needsSnapshot() {
        if (askedAfter != state.committed()) return false;
        int lacking = state.peers.countWitnesses(peer -> peer.lacksHistory);
        return lacking
                >= (fruitlessRounds < ROUNDS_BEFORE_SNAPSHOT
                        ? state.peers.witnesses().weakQuorum()
                        : 1);
    }

    void forgetHistory() {
        askedAfter = -1;
        fruitlessRounds = 0;
        for (Peer peer : state.peers.others()) {
            peer.history = Peer.NO_HISTORY;
            peer.lacksHistory = false;
        }
    }
}
