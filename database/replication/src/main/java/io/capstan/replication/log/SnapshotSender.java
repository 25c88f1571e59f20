package io.capstan.replication.log;

import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.log.FetchRequest;
import io.capstan.kernel.log.FetchResult;
import io.capstan.kernel.log.SnapshotChunk;
import java.util.function.Consumer;

/// Sends the newest applied state to a member whose next entry is compacted, or that has no state
/// yet. Before any entry is applied, that is the initial state at index 0: the following entries
/// may need the new member's vote to be committed at all.
///
/// A transfer has a window of chunks in flight. It repeats those that are not answered, continues
/// at the position that the member reports, and starts again if this node has discarded the
/// snapshot. All transfers of the replica together stay below `snapshotBytesPerSecond`. At most
/// `snapshotsAtOnce` members that answer are served; the others wait for their next heartbeat.
/// Transfers begin and end with the term.
///
/// Raft thesis 5.3.
public final class SnapshotSender {
    /// For a member that gets a snapshot, the log retains up to this many times its usual number of
    /// entries. By default that is a million: 50 seconds of a shard with 20,000 writes a second.
    private static final int RETENTION_FACTOR = 64;

    private final LogState state;
    private long freeAtNanos;
    private boolean throttled;

    public SnapshotSender(LogState state) {
        this.state = state;
    }

    /// Starts a transfer to a member that needs a snapshot.
    public void begin(Leader leader, Progress peer) {
        if (peer.mode() == Progress.Mode.SNAPSHOT) return;
        if (active(leader) >= state.options.snapshotsAtOnce()) {
            peer.becomeProbe(peer.next());
            peer.probing = true;
            return;
        }
        state.mark(LogMark.SNAPSHOT_STARTED);
        peer.becomeSnapshot();
        SnapshotStream stream = newStream();
        peer.stream = stream;
        state.trace("snapshot-begun", "to=" + peer.member.replica());
        readNextChunk(stream);
    }

    private SnapshotStream newStream() {
        return new SnapshotStream(state.random.nextLong() | 1);
    }

    private int active(Leader leader) {
        int count = 0;
        for (Progress peer : leader.peers) if (peer.stream != null && isResponding(peer)) count++;
        return count;
    }

    private boolean isResponding(Progress peer) {
        return state.nanos() - peer.heardNanos < state.electionTimeoutNanos;
    }

    /// Reads the next chunk, as soon as the rate limit allows.
    private void readNextChunk(SnapshotStream stream) {
        if (stream.fetching != 0 || !stream.hasRoom(state.options.maxInflightBytes())) return;
        long wait = freeAtNanos - state.nanos();
        if (throttled && wait > 0) {
            state.mark(LogMark.SNAPSHOT_THROTTLED);
            state.schedule(LogState.SNAPSHOT, wait);
            return;
        }
        stream.fetching = state.out.fetch(new FetchRequest.Chunk(stream.index, stream.nextChunk));
    }

    /// Returns whether the ticket was ours.
    public boolean fetched(long ticket, FetchResult answer) {
        if (!(state.role instanceof Leader leader)) return false;
        for (Progress peer : leader.peers) {
            SnapshotStream stream = peer.stream;
            if (stream == null || stream.fetching != ticket) continue;
            stream.fetching = 0;
            if (answer instanceof FetchResult.Chunk(SnapshotChunk chunk)
                    && chunk.number() == stream.nextChunk
                    && (!stream.begun || chunk.index() == stream.index)) send(peer, stream, chunk);
            // The snapshot was discarded meanwhile: start again at the next heartbeat, and not in a
            // tight loop.
            else peer.stream = newStream();
            return true;
        }
        return false;
    }

    private void send(Progress peer, SnapshotStream stream, SnapshotChunk chunk) {
        stream.sent(chunk, state.nanos());
        long cost = chunk.data().length() * 1_000_000_000L / state.options.snapshotBytesPerSecond();
        freeAtNanos = (throttled ? Math.max(freeAtNanos, state.nanos()) : state.nanos()) + cost;
        throttled = true;
        state.out.send(
                peer.address,
                new LogMessage.SnapshotRequest(
                        state.term(), stream.id, state.log.lastStamp(), chunk));
        readNextChunk(stream);
    }

    public void on(ActorAddress from, LogMessage.SnapshotResponse response) {
        if (!(state.role instanceof Leader leader)) return;
        Progress peer = leader.peer(from.replica());
        if (peer == null) return;
        peer.heardNanos = state.nanos();
        SnapshotStream stream = peer.stream;
        if (stream == null || stream.id != response.stream()) return;
        stream.answered(response.nextChunk(), state.nanos(), state.electionTimeoutNanos / 8);
        readNextChunk(stream);
    }

    /// The member acknowledged entries. If the log can continue from there, the transfer is
    /// complete.
    public void acknowledged(Progress peer) {
        SnapshotStream stream = peer.stream;
        if (peer.match() >= state.log.previousIndex()) {
            peer.stream = null;
            peer.catchesUp = true;
            peer.becomeReplicate();
        } else if (stream != null && stream.begun && peer.match() >= stream.index) {
            // The transfer took so long that the log was compacted beyond it: send another
            // snapshot.
            SnapshotStream another = newStream();
            peer.stream = another;
            readNextChunk(another);
        }
    }

    /// At every heartbeat: repeats unanswered chunks and continues stopped transfers.
    public void tick(Leader leader) {
        forStreams(
                leader,
                peer -> {
                    SnapshotStream stream = peer.stream;
                    if (stream == null || !isResponding(peer)) return;
                    stream.repeatIfSentBefore(state.nanos() - state.electionTimeoutNanos);
                    readNextChunk(stream);
                });
    }

    /// The rate limit allows the next chunk.
    public void timerFired() {
        if (state.role instanceof Leader leader) tick(leader);
    }

    private static void forStreams(Leader leader, Consumer<Progress> each) {
        for (Progress peer : leader.peers) if (peer.stream != null) each.accept(peer);
    }

    /// The log must retain the entries after this index for the members that are receiving a
    /// snapshot, or the entries that were appended meanwhile. A member that answers also keeps its
    /// usual number of entries, however large they are.
    public long retainAfter() {
        long keep = Long.MAX_VALUE;
        if (!(state.role instanceof Leader leader)) return keep;
        for (Progress peer : leader.peers) {
            SnapshotStream stream = peer.stream;
            boolean isClose = peer.match() >= state.applied - state.options.retainedEntries();
            if (isClose) peer.catchesUp = false;
            if (!isResponding(peer)) continue;
            if (stream != null && stream.begun) keep = Math.min(keep, stream.index);
            else if (stream == null && (peer.catchesUp || isClose))
                keep = Math.min(keep, peer.match());
        }
        long most = (long) RETENTION_FACTOR * state.options.retainedEntries();
        return Math.max(keep, state.applied - most);
    }
}
