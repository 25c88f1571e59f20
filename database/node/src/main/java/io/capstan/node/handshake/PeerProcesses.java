package io.capstan.node.handshake;

import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.NodeId;
import io.capstan.core.wire.Frame;
import io.capstan.kernel.port.Disk;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.message.FrameOrigin;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// The process that this node accepts for each peer, and the verdicts on other processes. The file
/// `peers` keeps the accepted ones across restarts.
public final class PeerProcesses {
    /// The ticket of the file's sync; the log's tickets are positive.
    public static final long TICKET = -6;

    /// Beyond this number of peers, only nodes of the catalog are accepted.
    static final int MAX_PEERS = 4_096;

    /// How long a new log position may stay unsaved. A new process is saved at once.
    private static final long SAVE_POSITIONS_AFTER_NANOS = 1_000_000_000L;

    /// The most other processes remembered for one peer; beyond it the oldest one is forgotten.
    private static final int MAX_OTHER_PROCESSES = 8;

    private static final class Peer {
        /// When each other process of the node first introduced itself, by process id.
        final LinkedHashMap<Long, Long> otherSinceNanos = new LinkedHashMap<>();

        KnownProcess accepted;
        long heardNanos = Long.MIN_VALUE;
        HandshakeMessage.@Nullable Answer latestAnswer;

        Peer(KnownProcess accepted) {
            this.accepted = accepted;
        }
    }

    private final Catalog catalog;
    private final BackgroundFile file;
    private final long silenceNanos;
    private final SortedMap<NodeId, Peer> peers = new TreeMap<>();
    private long changes;

    /// `silence`: how long the accepted process must have been silent before another one replaces
    /// it.
    public PeerProcesses(Disk disk, Catalog catalog, Duration silence) {
        this.catalog = catalog;
        silenceNanos = silence.toNanos();
        file = new BackgroundFile(disk, "peers", TICKET);
        for (KnownProcess known : file.read().map(KnownProcess::readAll).orElse(List.of()))
            peers.put(known.node(), new Peer(known));
    }

    /// Decides about the sender of a message, and accepts it if it may replace the former process.
    HandshakeVerdict judge(HandshakeMessage message, long nowNanos) {
        ProcessIntroduction sender = message.sender();
        Optional<NodeEntry> removed = catalog.removed(sender.node());
        if (removed.isPresent()) return new HandshakeVerdict.Removed(removed.get());
        Peer peer = peers.get(sender.node());
        if (peer == null) return acceptIfClaimed(sender, nowNanos);
        if (peer.accepted.processId() != sender.processId())
            return objection(peer, sender, nowNanos)
                    .orElseGet(() -> acceptIfClaimed(sender, nowNanos));
        peer.heardNanos = nowNanos;
        if (message instanceof HandshakeMessage.Answer answer) peer.latestAnswer = answer;
        return new HandshakeVerdict.Accepted();
    }

    private Optional<HandshakeVerdict> objection(
            Peer peer, ProcessIntroduction other, long nowNanos) {
        long sinceNanos = peer.otherSinceNanos.computeIfAbsent(other.processId(), _ -> nowNanos);
        if (peer.otherSinceNanos.size() > MAX_OTHER_PROCESSES)
            peer.otherSinceNanos.pollFirstEntry();
        if (peer.heardNanos > nowNanos - silenceNanos) {
            // Frames of a dead process may arrive late. Only an answer to a later question is a
            // proof.
            HandshakeMessage.Answer answer = peer.latestAnswer;
            return Optional.of(
                    answer != null && answer.askedNanos() >= sinceNanos
                            ? new HandshakeVerdict.Duplicate(answer.sender())
                            : new HandshakeVerdict.Undecided());
        }
        if (other.history().includes(peer.accepted)) return Optional.empty();
        return Optional.of(new HandshakeVerdict.Outdated(peer.accepted));
    }

    private HandshakeVerdict acceptIfClaimed(ProcessIntroduction process, long nowNanos) {
        boolean hasRoom = peers.size() < MAX_PEERS || catalog.node(process.node()).isPresent();
        if (process.stage() == StartStage.ASKING || !hasRoom)
            return new HandshakeVerdict.NoObjection();
        Peer peer = new Peer(process.asKnownProcess());
        peer.heardNanos = nowNanos;
        peers.put(process.node(), peer);
        changes++;
        file.changed(nowNanos);
        return new HandshakeVerdict.Accepted();
    }

    /// Whether a frame comes from the accepted process of its sender, or none is known yet.
    boolean acceptsFrame(Frame.Header header, @Nullable FrameOrigin origin, long nowNanos) {
        Peer peer = peers.get(header.from());
        if (peer == null) return true;
        KnownProcess known = peer.accepted;
        if (origin == null || origin.processId() != known.processId()) return false;
        peer.heardNanos = nowNanos;
        if (origin.logPosition() > known.logPosition()
                || header.incarnation() > known.incarnation()) {
            peer.accepted = known.advancedTo(header.incarnation(), origin.logPosition());
            file.changed(nowNanos + SAVE_POSITIONS_AFTER_NANOS);
        }
        return true;
    }

    /// The accepted processes of all nodes that were not removed.
    List<KnownProcess> all() {
        return peers.values().stream()
                .map(peer -> peer.accepted)
                .filter(known -> !catalog.isRemoved(known.node()))
                .toList();
    }

    /// The nodes of the catalog and those known only from handshakes, with the addresses of their
    /// accepted processes. The catalog may have older ones: it cannot change without a majority.
    public Collection<NodeEntry> nodes() {
        SortedMap<NodeId, NodeEntry> nodes = new TreeMap<>();
        for (NodeEntry node : catalog.nodes()) nodes.put(node.id(), node);
        for (KnownProcess known : all())
            nodes.put(
                    known.node(),
                    new NodeEntry(known.node(), catalog.nameOf(known.node()), known.address()));
        return nodes.values();
    }

    /// How often a process was accepted, so that others can tell whether to look at [#nodes] again.
    public long changes() {
        return changes;
    }

    void saveIfDue(long nowNanos) {
        file.writeIfDue(nowNanos, out -> KnownProcess.writeAll(all(), out));
    }

    long nextSaveNanos() {
        return file.nextWriteNanos();
    }

    /// The sync with [#TICKET] has ended.
    public void synced() {
        file.synced();
    }
}
