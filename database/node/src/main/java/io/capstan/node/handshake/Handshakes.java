package io.capstan.node.handshake;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.ClusterVersion;
import io.capstan.core.format.Feature;
import io.capstan.core.id.NodeId;
import io.capstan.core.port.Network;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.Frame;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.RemovalReports;
import io.capstan.node.identity.Identity;
import io.capstan.node.message.FrameOrigin;
import io.capstan.node.message.IncomingFrames;
import io.capstan.node.message.OutgoingFrames;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/// Introduces this process to its peers, answers their introductions, and acts on their verdicts.
/// It is silent while all peers are alive and have accepted this process.
///
/// A node uses handshakes once the cluster version allows them; a peer's handshake proves that too.
public final class Handshakes implements IncomingFrames.SenderCheck {
    /// The time between two rounds of questions while the process starts, or a peer has just
    /// appeared.
    private static final long SHORT_INTERVAL_NANOS = 100_000_000L;

    /// The time between two rounds otherwise.
    private static final long INTERVAL_NANOS = 1_000_000_000L;

    /// The rest of the node.
    public interface LocalNode {
        boolean isAlive(NodeId peer);

        /// The last durable batch of the log.
        long logPosition();

        /// From now on frames name this process and incarnation.
        void startIsDurable(long processId, long incarnation);

        /// `witness` has proved that the data folder is an old copy.
        void folderIsOutdated(NodeId witness);

        /// The node goes on by a clock that too few peers have confirmed.
        void clockIsUnconfirmed();
    }

    private final NodeEntry self;
    private final StartHistory.Start start;
    private final StartOptions options;
    private final Catalog catalog;
    private final RemovalReports removals;
    private final ClusterVersion version;
    private final FolderHistory folder;
    private final PeerProcesses peers;
    private final LocalNode node;
    private final ClockCheck clock;
    private final HandshakeSender sender;
    private final PeerAddresses addresses;
    private final StartProgress progress;
    private final SortedSet<NodeId> toAskSoon = new TreeSet<>();
    private Optional<String> duplicateAddress = Optional.empty();
    private boolean enabled;
    private boolean lacksOnlyCopy;
    private long nowNanos;
    private long nextRoundNanos = Long.MAX_VALUE;
    private long readyAtNanos = Long.MAX_VALUE;

    public Handshakes(
            Identity identity,
            NodeEntry self,
            long processId,
            StartOptions options,
            Catalog catalog,
            ClusterVersion version,
            FolderHistory folder,
            PeerProcesses peers,
            Network network,
            OutgoingFrames outgoing,
            ClockCheck clock,
            LocalNode node) {
        this.clock = clock;
        this.self = self;
        this.options = options;
        this.catalog = catalog;
        removals = new RemovalReports(self.id(), catalog);
        this.version = version;
        this.folder = folder;
        this.peers = peers;
        this.node = node;
        start = new StartHistory.Start(identity.incarnation(), processId, node.logPosition());
        sender = new HandshakeSender(network, outgoing, identity.cluster());
        addresses = new PeerAddresses(self, catalog, peers, options.joinAddresses());
        progress =
                new StartProgress(
                        self.id(), catalog, isAllowed() ? StartStage.ASKING : StartStage.SERVING);
        if (!isAllowed()) clock.trust();
        if (isAllowed() || identity.incarnation() == 1 || catalog.nodes().size() == 1)
            readyAtNanos = Long.MIN_VALUE;
    }

    private boolean isAllowed() {
        return folder.latestIncarnation() > 0 || version.allows(Feature.HANDSHAKES);
    }

    private void enable() {
        if (!enabled) folder.addStart(start, nowNanos);
        enabled = true;
    }

    /// Whether the node's actors may run.
    public boolean isServing() {
        return hasStarted() && !clock.isPaused();
    }

    private boolean hasStarted() {
        return progress.stage() == StartStage.SERVING;
    }

    /// What follows the node's name in a refusal.
    public String whyNotServing() {
        if (!hasStarted()) return " is still starting";
        return clock.fault().map(why -> " is paused: " + why).orElse(" is checking its clock");
    }

    /// Why the node is not ready yet; empty if it is. Without handshakes it serves at once, but is
    /// ready only after a peer had the chance to say that it was removed.
    public Optional<String> waitsFor() {
        if (isServing() && nowNanos >= readyAtNanos) return Optional.empty();
        if (clock.fault().isPresent()) return clock.fault().map(why -> "the right time: " + why);
        List<String> missing =
                progress.missingConfirmations().stream().map(catalog::nameOf).sorted().toList();
        if (isServing() || !needsConfirmation() || missing.isEmpty())
            return Optional.of("the other nodes to accept this process");
        return Optional.of(
                String.join(", ", missing)
                        + " to confirm that the data folder is up to date, because it is a copy; if"
                        + " they are lost and the original is not in use, start once with"
                        + " --trust-data");
    }

    /// The address of another process of this node, if this one must end in its favour.
    public Optional<String> duplicateAddress() {
        return duplicateAddress;
    }

    private boolean needsConfirmation() {
        return options.folderIsCopy() && !options.trustData() && !folder.hasGivenUpAllReplicas();
    }

    /// Call it before the frames of a turn are delivered.
    public void startTurn(long turnNanos) {
        nowNanos = turnNanos;
        readyAtNanos = Math.min(readyAtNanos, nowNanos + StartProgress.FIRST_ANSWER_NANOS);
        if (!enabled && isAllowed()) enable();
    }

    /// Call it after the frames of a turn were delivered.
    public void advance() {
        if (!enabled) return;
        folder.saveIfDue(nowNanos);
        peers.saveIfDue(nowNanos);
        StartHistory history = folder.durableHistory();
        if (history == null) return;
        // Only now is it durable which replicas a shortened log has cost.
        folder.position().saveIfDue(node.logPosition(), nowNanos);
        while (!hasStarted()
                && progress.advance(addresses.byNode().keySet(), needsConfirmation(), nowNanos))
            nextRoundNanos = nowNanos;
        boolean wasPaused = clock.isPaused();
        if (hasStarted()) clock.advance(catalog.nodes().size());
        if (wasPaused && !clock.isPaused() && !clock.isConfirmed()) node.clockIsUnconfirmed();
        if (clock.takeLeapFlag() || nowNanos >= nextRoundNanos) askPeers(introduction(history));
    }

    /// When [#advance] has something to do without a new frame.
    public long nextTimerNanos() {

        long nextSave = Math.min(folder.nextSaveNanos(), peers.nextSaveNanos());
        nextSave = Math.min(nextSave, folder.position().nextSaveNanos());
        return folder.durableHistory() == null ? nextSave : Math.min(nextSave, nextRoundNanos);
    }

    /// The sync with [FolderHistory#TICKET] is complete.
    public void historySynced() {
        folder.synced();
        StartHistory history = folder.durableHistory();
        if (history == null) return;
        node.startIsDurable(start.processId(), history.latest().incarnation());
        nextRoundNanos = nowNanos;
    }

    private ProcessIntroduction introduction(StartHistory history) {
        return new ProcessIntroduction(self.id(), self.address(), progress.stage(), history);
    }

    private void askPeers(ProcessIntroduction own) {
        var question = new HandshakeMessage.Question(own, nowNanos);
        for (String address : addresses.search(this::mustAsk)) sender.ask(address, question);
        for (NodeEntry peer : catalog.nodes())
            if (mustAsk(peer.id())) sender.askThroughRelay(peer.id(), question);
        toAskSoon.clear();
        // A wrong clock can last for hours, and each question opens a connection.
        boolean canWait = isServing() || clock.fault().isPresent();
        nextRoundNanos = nowNanos + (canWait ? INTERVAL_NANOS : SHORT_INTERVAL_NANOS);
    }

    private boolean mustAsk(NodeId peer) {
        if (toAskSoon.contains(peer)) return true;
        if (peer.equals(self.id())) return !hasStarted();
        return !progress.isAcceptedBy(peer)
                || !node.isAlive(peer)
                || (hasStarted() && !clock.isConfirmed());
    }

    private void askSoon(NodeId peer) {
        toAskSoon.add(peer);
        nextRoundNanos = Math.min(nextRoundNanos, nowNanos + SHORT_INTERVAL_NANOS);
    }

    @Override
    public boolean accepts(Frame.Header header, @Nullable FrameOrigin origin) {
        // This node may have got the former address of the intended receiver.
        if (origin != null && !origin.receiver().equals(self.id())) return false;
        readyAtNanos = Long.MIN_VALUE;
        if (peers.acceptsFrame(header, origin, nowNanos)) {
            clock.frameReceived(header.from(), header.hybrid());
            return true;
        }
        askSoon(header.from());
        return false;
    }

    @Override
    public void handshakeReceived(NodeId from, HybridTime sent, Bytes body) {
        if (duplicateAddress.isPresent() || catalog.isRemoved(self.id())) return;
        HandshakeMessage message = HandshakeCodec.INSTANCE.decode(body);
        enable();
        StartHistory history = folder.durableHistory();
        if (history == null || message.sender().processId() == start.processId()) return;
        ProcessIntroduction own = introduction(history);
        switch (message) {
            case HandshakeMessage.Question question ->
                    sender.answer(
                            from,
                            new HandshakeMessage.Answer(
                                    own,
                                    question.sender().processId(),
                                    question.askedNanos(),
                                    judge(question, own),
                                    peers.all()),
                            clock.wallTime());
            case HandshakeMessage.Answer answer -> {
                if (answer.askerProcessId() == start.processId()) answerReceived(answer, sent, own);
            }
        }
    }

    private HandshakeVerdict judge(HandshakeMessage message, ProcessIntroduction own) {
        NodeId peer = message.sender().node();
        HandshakeVerdict verdict =
                peer.equals(self.id())
                        ? new HandshakeVerdict.Duplicate(own)
                        : peers.judge(message, nowNanos);
        addresses.report(peer, message.sender().address());
        // Asks both processes of the node, to learn whether both run.
        if (verdict instanceof HandshakeVerdict.Undecided
                || verdict instanceof HandshakeVerdict.Duplicate) askSoon(peer);
        return verdict;
    }

    private void answerReceived(
            HandshakeMessage.Answer answer, HybridTime sent, ProcessIntroduction own) {
        NodeId peer = answer.sender().node();
        if (judge(answer, own) instanceof HandshakeVerdict.Removed) return;
        for (KnownProcess known : answer.peers()) addresses.report(known.node(), known.address());
        if (!peer.equals(self.id())) clock.answerReceived(peer, sent, answer.askedNanos());
        progress.verdictReceived(peer, answer.verdict(), nowNanos);
        switch (answer.verdict()) {
            case HandshakeVerdict.Accepted _, HandshakeVerdict.NoObjection _ -> {}
            case HandshakeVerdict.Undecided _ -> askSoon(peer);
            case HandshakeVerdict.Duplicate(ProcessIntroduction other) -> {
                if (own.yieldsTo(other)) duplicateAddress = Optional.of(other.address());
            }
            case HandshakeVerdict.Outdated(KnownProcess former) -> {
                if (!options.trustData() && folder.isOlderThan(former) && holdsOnlyReplica())
                    lacksOnlyCopy = true;
                else if (folder.giveUpIfOlderThan(former, nowNanos)) node.folderIsOutdated(peer);
            }
            case HandshakeVerdict.Removed(NodeEntry entry) -> removals.received(peer, entry);
        }
    }

    private boolean holdsOnlyReplica() {
        return catalog.shardsOn(self.id()).values().stream()
                .anyMatch(shard ->
                        shard.holdsRowsOn(self.id())
                                && shard.holders().size() == 1
                                && !catalog.has(shard, Trait.IN_MEMORY));
    }

    /// Whether this process must end, because its folder is an old copy of rows that no other node
    /// has.
    public boolean lacksOnlyCopy() {
        return lacksOnlyCopy;
    }
}
