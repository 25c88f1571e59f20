package io.capstan.node.keys;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.keys.Keyring;
import io.capstan.core.keys.PrivateKeys;
import io.capstan.core.keys.PublicKeys;
import io.capstan.core.port.Entropy;
import io.capstan.kernel.port.Disk;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.actor.HostPart;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.identity.DualSlotFile;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Consumer;

/// The node's secret, in a file of its data folder, and the public keys of all nodes, in the
/// catalog.
///
/// The secret is drawn when the catalog first has a table whose replicas may lie. So a cluster
/// without one writes nothing, and old clusters and new nodes need no step of their own. A folder
/// that has lost the file draws another secret, and replaces its row.
///
/// Invariant: keys are used and published only once their secret is durable.
public final class NodeKeys implements HostPart {
    /// The ticket of the file's sync; the log's tickets are positive.
    public static final long TICKET = -20;

    /// The names of the files with the secret begin like this.
    public static final String FILE = "node-key";

    /// How long to wait after the disk did not take the secret.
    private static final long RETRY_NANOS = 1_000_000_000L;

    private final Catalog catalog;
    private final Disk disk;
    private final Entropy entropy;
    private final Consumer<PublicKeys> publisher;
    private final DualSlotFile file;

    private Optional<PrivateKeys> own;
    private Optional<Bytes> syncing = Optional.empty();
    private boolean isPublished;
    private long changesSeen = -1;
    private long writeAtNanos = Long.MAX_VALUE;

    /// `publisher` keeps the node's row in the catalog from then on.
    public NodeKeys(Catalog catalog, Disk disk, Entropy entropy, Consumer<PublicKeys> publisher) {
        this.catalog = catalog;
        this.disk = disk;
        this.entropy = entropy;
        this.publisher = publisher;
        file = new DualSlotFile(disk, FILE);
        own = file.read().map(PrivateKeys::new);
    }

    public static Optional<PublicKeys> published(Catalog catalog, NodeId node) {
        return catalog.row(PublicKeys.rowKey(node)).flatMap(PublicKeys::decode);
    }

    /// A keyring has caches, so each owner needs its own.
    public Keyring newKeyring() {
        return new Keyring(() -> own, new DecodedKeys()::of);
    }

    /// Every MAC needs them.
    private final class DecodedKeys {
        private final Map<NodeId, PublicKeys> decoded = new TreeMap<>();
        private long decodedAtChanges = -1;

        Optional<PublicKeys> of(NodeId node) {
            if (decodedAtChanges != catalog.changes()) decoded.clear();
            decodedAtChanges = catalog.changes();
            return Optional.ofNullable(
                    decoded.computeIfAbsent(node, _ -> published(catalog, node).orElse(null)));
        }
    }

    @Override
    public void run(CurrentTime now) {
        if (isPublished || syncing.isPresent()) return;
        if (own.isPresent()) {
            isPublished = true;
            publisher.accept(own.get().publicKeys());
        } else if (writeAtNanos == Long.MAX_VALUE
                ? isNewlyNeeded()
                : writeAtNanos <= now.monotonicNanos()) {
            write(now.monotonicNanos());
        }
    }

    private boolean isNewlyNeeded() {
        if (changesSeen == catalog.changes()) return false;
        Optional<SortedSet<Bytes>> changed = catalog.keysChangedSince(changesSeen);
        boolean mayBeNew =
                changesSeen < 0
                        || changed.isEmpty()
                        || changed.get().stream().anyMatch(key -> !CatalogKeys.isShard(key));
        changesSeen = catalog.changes();
        return mayBeNew
                && catalog.tables().stream()
                        .anyMatch(table -> catalog.protocol(table).has(Trait.BYZANTINE));
    }

    private void write(long nowNanos) {
        Bytes secret = PrivateKeys.drawSecret(entropy);
        writeAtNanos = nowNanos + RETRY_NANOS;
        file.write(secret)
                .ifPresent(name -> {
                    syncing = Optional.of(secret);
                    disk.sync(name, TICKET);
                });
    }

    public void synced() {
        own = syncing.map(PrivateKeys::new);
        syncing = Optional.empty();
    }

    public void syncFailed() {
        syncing = Optional.empty();
    }

    @Override
    public boolean hasWork() {
        return own.isPresent() && !isPublished;
    }

    @Override
    public long nextTimerNanos() {
        return own.isEmpty() && syncing.isEmpty() ? writeAtNanos : Long.MAX_VALUE;
    }
}
