package io.capstan.node.host;

import io.capstan.core.id.NodeId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.port.Disk;
import io.capstan.node.actor.HostObserver;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.RemovedNodeNotice;
import io.capstan.node.handshake.Handshakes;
import io.capstan.node.replica.CorruptRecord;
import io.capstan.node.replica.LogWriter;
import java.util.Optional;

/// Whether a node may work. It waits until its identity is durable, starts by handshakes with its
/// peers, and then serves. Either of two things ends that for good:
///
/// - It is *stopped*, because its disk failed or its program is too old. It does nothing more, and
///   its owner ends the process with the [#failure].
/// - It is *excluded*, because it was removed or runs twice. It only refuses clients.
final class Lifecycle {
    private final NodeId self;
    private final String name;
    private final Catalog catalog;
    private final Handshakes handshakes;
    private final LogWriter log;
    private final Disk disk;
    private final HostObserver observer;
    private boolean identityDurable;
    private long failedSync;
    private String stopReason = "";
    private Optional<NodeExcluded> exclusion = Optional.empty();

    Lifecycle(
            NodeId self,
            String name,
            Catalog catalog,
            Handshakes handshakes,
            LogWriter log,
            Disk disk,
            HostObserver observer) {
        this.self = self;
        this.name = name;
        this.catalog = catalog;
        this.handshakes = handshakes;
        this.log = log;
        this.disk = disk;
        this.observer = observer;
    }

    void identitySynced() {
        identityDurable = true;
    }

    /// Whether the node starts or serves.
    boolean isRunning() {
        return identityDurable && !hasStopped();
    }

    /// Whether the node's actors may run.
    boolean isServing() {
        return exclusion.isEmpty() && handshakes.isServing();
    }

    /// What the node waits for before it is ready; empty once it is.
    Optional<String> waitsFor() {
        return handshakes.waitsFor();
    }

    /// The node stops in its next turn.
    void syncFailed(long ticket) {
        failedSync = ticket;
    }

    boolean isAboutToStop() {
        return failedSync != 0 && !hasStopped();
    }

    void stopIfSyncFailed() {
        if (isAboutToStop()) stopForDisk("a sync");
    }

    void stopForDisk(String operation) {
        stop(
                operation
                        + " failed"
                        + disk.failure().map(error -> " (" + error + ")").orElse("")
                        + ", so what the disk holds is unknown. Repair the disk and start the node again, or use capstan node replace");
    }

    /// Why the node is stopped; empty if it is not, or only excluded.
    Optional<String> failure() {
        return hasStopped() && !isExcluded() ? Optional.of(stopReason) : Optional.empty();
    }

    void stop(String why) {
        stopReason = why;
        log.syncFailed(failedSync);
        observer.actorStopped(ActorAddress.ofNode(self), new CorruptRecord(why));
    }

    /// Whether the node is stopped or excluded.
    boolean hasStopped() {
        return !stopReason.isEmpty();
    }

    /// Why the node is stopped or excluded; empty if it is neither.
    String stopReason() {
        return stopReason;
    }

    /// Excludes this process if the catalog or a peer has said so.
    void checkExclusion() {
        Optional<String> duplicate = handshakes.duplicateAddress();
        if (catalog.isRemoved(self))
            exclude(new NodeExcluded(RemovedNodeNotice.stoppedMessage(name)));
        else if (duplicate.isPresent()) exclude(NodeExcluded.asDuplicate(name, duplicate.get()));
        else if (handshakes.lacksOnlyCopy())
            exclude(
                    new NodeExcluded(
                            "the data folder of "
                                    + name
                                    + " is an old copy, and has the only replica of a shard, whose later writes would be lost. Put back the newest folder, or start once with --trust-data to go on with this one"));
    }

    private void exclude(NodeExcluded why) {
        exclusion = Optional.of(why);
        stopReason = String.valueOf(why.getMessage());
        observer.actorStopped(ActorAddress.ofNode(self), why);
    }

    boolean isExcluded() {
        return exclusion.isPresent();
    }

    Optional<NodeExcluded> exclusion() {
        return exclusion;
    }

    /// What clients hear while the node does not serve.
    Refusal refusal() {
        if (catalog.isRemoved(self)) return RemovedNodeNotice.refusal(name);
        String state = isExcluded() ? " is shutting down" : handshakes.whyNotServing();
        return new Refusal(ErrorCode.NODE_STOPS, name + state + "; connect to another node");
    }
}
