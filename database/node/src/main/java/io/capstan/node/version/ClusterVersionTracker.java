package io.capstan.node.version;

import io.capstan.core.format.ClusterVersion;
import io.capstan.core.format.SupportedVersions;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.wire.Envelope;
import io.capstan.kernel.port.Disk;
import io.capstan.kernel.port.KvStore;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.MemberVersions;
import io.capstan.node.catalog.RequiredVersion;
import java.util.Optional;

/// Follows the cluster version on this node, and prepares the data folder for a higher one.
///
/// Raising the version to V takes three steps:
/// 1. The row `cluster/wanted-version` says V.
/// 2. Every node that knows that all members' programs support V makes its data folder require V:
///    from then on an older program refuses to start from it. The node's heartbeats say so.
/// 3. When all members have said so, the leader of the system group sets `cluster/version` to V.
///
/// Invariants
/// 1. The active version is at most the one that the data folder durably requires, so an older
///    program never opens a folder that may hold a newer format.
/// 2. The active version never falls while the node runs.
public final class ClusterVersionTracker implements ClusterVersion {
    /// The ticket of the requirement's sync; the log's tickets are positive.
    public static final long TICKET = -4;

    /// How long a requirement waits that the disk had no room for.
    private static final long WRITE_AGAIN_NANOS = 1_000_000_000L;

    private final NodeId self;
    private final SupportedVersions program;
    private final Catalog catalog;
    private final MemberVersions members;
    private final Disk disk;
    private final KvStore store;
    private final RequiredVersion folder;
    private long changesSeen = -1;
    private int agreed = FIRST;
    private int wanted = FIRST;
    private int required;
    private int writing;
    private long writeAtNanos = Long.MIN_VALUE;

    /// Asked by other threads too, such as those that serve a protocol.
    private volatile int active;

    public ClusterVersionTracker(
            NodeId self,
            SupportedVersions program,
            Catalog catalog,
            MemberVersions members,
            Disk disk,
            KvStore store) {
        this.self = self;
        this.program = program;
        this.catalog = catalog;
        this.members = members;
        this.disk = disk;
        this.store = store;
        folder = new RequiredVersion(disk);
        required = folder.read();
        active = Math.min(catalog.clusterVersion(), required);
        members.heard(self, program.newest(), required);
    }

    @Override
    public int active() {
        return active;
    }

    /// The version that the data folder requires; told to the peers.
    public int required() {
        return required;
    }

    /// What this node's program supports.
    public SupportedVersions program() {
        return program;
    }

    /// Once a turn, before the actors are stepped.
    public void follow(long nowNanos) {
        if (catalog.changes() != changesSeen) {
            changesSeen = catalog.changes();
            agreed = catalog.clusterVersion();
            wanted = catalog.wantedVersion();
        }
        if (wanted > required && writing == 0 && nowNanos >= writeAtNanos) {
            boolean possible = agreed > required || members.allSupport(catalog, wanted);
            if (possible && program.contains(wanted)) require(wanted, nowNanos);
        }
        if (agreed > active && required > active) active = Math.min(agreed, required);
    }

    private void require(int version, long nowNanos) {
        Optional<String> toSync =
                store.requireVersion(version) ? folder.write(version) : Optional.empty();
        if (toSync.isPresent()) {
            writing = version;
            disk.sync(toSync.get(), TICKET);
        } else {
            writeAtNanos = nowNanos + WRITE_AGAIN_NANOS;
        }
    }

    /// The requirement is durable.
    public void synced() {
        required = writing;
        writing = 0;
        members.heard(self, program.newest(), required);
    }

    /// Why this node cannot go on in the cluster; empty if it can.
    public Optional<String> refusal() {
        return agreed <= program.newest()
                ? Optional.empty()
                : Optional.of(ErrorCode.INCOMPATIBLE_VERSION + ": " + program.refusal(agreed));
    }

    /// A heartbeat of a peer has arrived.
    public void heard(NodeId from, Envelope heartbeat) {
        members.heard(from, heartbeat.epoch(), heartbeat.remainingMillis());
    }

    /// Why nothing but heartbeats is taken from this node: its program does not know the formats
    /// that the others write. Empty if all is taken.
    public Optional<String> refusal(NodeId from) {
        if (active == FIRST || !members.isOlder(from, active)) return Optional.empty();
        return Optional.of(
                "node "
                        + catalog.nameOf(from)
                        + " runs a program that supports versions up to "
                        + members.newest(from)
                        + ", and the cluster is at version "
                        + active
                        + "; start it with a newer Capstan");
    }
}
