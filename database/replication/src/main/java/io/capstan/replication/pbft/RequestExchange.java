package io.capstan.replication.pbft;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.replication.pbft.message.Batch;
import io.capstan.replication.pbft.message.Payload.Forwarded;
import io.capstan.replication.pbft.message.Payload.Received;
import java.util.ArrayList;
import java.util.List;

/// Tells other voters which requests this replica has, so that a request which has reached only
/// some of them holds up nothing else.
///
/// | the request has reached | what happens |
/// | --- | --- |
/// | all voters | the primary proposes it, on the word of its [router][Ordering#trusts] or of backups |
/// | f + 1 with the primary | the same; the others accept it on their word |
/// | f + 1 backups | once it is overdue they tell each other, and forward it to the primary |
/// | at most f voters | it is not proposed, and goes back to its router |
final class RequestExchange {
    /// The most digests in one message.
    private static final int MAX_DIGESTS = 1024;

    private final PbftState state;
    private final RequestPool pool;
    private final List<Bytes> untold = new ArrayList<>();
    private long toldNanos;

    RequestExchange(PbftState state, RequestPool pool) {
        this.state = state;
        this.pool = pool;
        pool.arrivals = this::arrived;
    }

    private void arrived(Bytes digest, NodeId router) {
        if (!Ordering.trusts(state, router)) untold.add(digest);
    }

    void on(Forwarded forwarded) {
        if (!state.leads()) return;
        for (Bytes command : forwarded.commands()) pool.addForwarded(command, false);
        for (Bytes tag : forwarded.reads()) pool.addForwarded(tag, true);
    }

    /// The primary gathers requests while a batch is open. Meanwhile the digests travel with the
    /// backup's votes, if it has just cast some, which leave when `ticket` is durable.
    void advance(boolean hasVoted, long ticket) {
        if (untold.isEmpty()) return;
        if (!hasVoted && Ordering.gathers(state, untold.size(), toldNanos)) return;
        Peer primary = state.primaryPeer();
        if (primary != null && !primary.isSelf && state.isVoter())
            for (int from = 0; from < untold.size(); from += MAX_DIGESTS)
                state.send(
                        hasVoted ? ticket : 0,
                        List.of(primary),
                        new Received(
                                untold.subList(from, Math.min(untold.size(), from + MAX_DIGESTS))));
        untold.clear();
        toldNanos = state.nanos();
    }

    void heartbeat() {
        if (!state.active || !state.isVoter()) return;
        List<RequestPool.Waiting> overdue =
                pool.waiting().stream().takeWhile(pool::isOverdue).limit(MAX_DIGESTS).toList();
        if (overdue.isEmpty()) return;
        List<Peer> voters = state.peers.otherVoters();
        voters.removeIf(peer -> state.isDead(peer));
        state.send(0, voters, new Received(overdue.stream().map(each -> each.digest).toList()));
        Peer primary = state.primaryPeer();
        if (primary != null && voters.contains(primary) && !state.isBehind())
            forward(overdue, primary);
    }

    /// At most the bytes of one batch.
    private void forward(List<RequestPool.Waiting> overdue, Peer primary) {
        List<Bytes> commands = new ArrayList<>();
        List<Bytes> reads = new ArrayList<>();
        long bytes = 0;
        for (RequestPool.Waiting request : overdue) {
            if (request.holders < state.members().weakQuorum()
                    || request.isProposed
                    || primary.hasReceived(request.digest)) continue;
            long weight = (long) request.body.length() + Batch.OVERHEAD_BYTES;
            if (bytes > 0 && bytes + weight > state.options.maxAppendBytes()) break;
            bytes += weight;
            (request.isRead ? reads : commands).add(request.body);
        }
        if (bytes > 0) state.send(primary, new Forwarded(commands, reads));
    }

    /// The next primary has not been told anything.
    void forgetView() {
        untold.clear();
        for (RequestPool.Waiting request : pool.waiting()) untold.add(request.digest);
    }
}
