package io.capstan.replication.pbft;

import io.capstan.kernel.log.Entry;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.replication.pbft.message.Batch;
import io.capstan.replication.pbft.message.Chain;
import io.capstan.replication.pbft.message.Payload.BatchReply;
import io.capstan.replication.pbft.message.Payload.BatchRequest;
import io.capstan.replication.pbft.message.Payload.History;
import io.capstan.replication.pbft.message.Payload.HistoryRequest;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Answers requests for batches, from memory or from the log. Each peer has at most one read of the
/// log under way.
final class HistorySender {
    /// The most batches in one answer.
    private static final int MAX_BATCHES = 512;

    private record Read(Peer peer, HistoryRequest request, int maxBytes) {}

    private final PbftState state;
    private final Execution execution;
    private final Map<Long, Read> reads = new TreeMap<>();

    HistorySender(PbftState state, Execution execution) {
        this.state = state;
        this.execution = execution;
    }

    void advance() {
        for (Peer peer : state.peers.others()) {
            BatchRequest single = peer.batchRequest;
            peer.batchRequest = null;
            Batch batch =
                    single == null ? null : state.log.find(single.sequence(), single.digest());
            if (batch != null) state.send(peer, new BatchReply(batch));
            HistoryRequest request = peer.historyRequest;
            if (request == null || reads.values().stream().anyMatch(read -> read.peer() == peer))
                continue;
            peer.historyRequest = null;
            read(new Read(peer, request, state.options.maxAppendBytes()));
        }
    }

    private void read(Read read) {
        long after = read.request().index();
        long last = state.log.committed().index();
        if (after < execution.compacted()) send(read, List.of());
        else if (after < last)
            reads.put(
                    state.out.fetch(new FetchRequest.Entries(after + 1, last + 1, read.maxBytes())),
                    read);
    }

    /// Returns whether the ticket was ours.
    boolean fetched(long ticket, FetchResult answer) {
        Read read = reads.remove(ticket);
        if (read == null) return false;
        List<Batch> found =
                answer instanceof FetchResult.Entries(List<Entry> entries)
                        ? BatchEntries.parse(entries)
                        : List.of();
        if (found.isEmpty() && read.maxBytes() < Batch.MAX_BYTES)
            read(new Read(read.peer(), read.request(), Batch.MAX_BYTES));
        else if (found.isEmpty() || found.getFirst().sequence() == read.request().sequence() + 1)
            send(read, found.subList(0, Math.min(found.size(), MAX_BATCHES)));
        return true;
    }

    private void send(Read read, List<Batch> found) {
        Chain digests =
                new Chain(
                        read.request().sequence() + 1, found.stream().map(Batch::digest).toList());
        state.send(
                read.peer(),
                new History(digests, read.request().withBatches() ? found : List.of()));
    }
}
