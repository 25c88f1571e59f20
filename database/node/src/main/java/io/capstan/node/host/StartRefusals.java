package io.capstan.node.host;

import io.capstan.core.Invariant;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.locality.Locality;
import io.capstan.core.port.Entropy;
import io.capstan.kernel.port.Disk;
import io.capstan.node.catalog.BootstrapRows;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.CatalogFile;
import io.capstan.node.handshake.FolderHistory;
import io.capstan.node.identity.Identity;
import io.capstan.node.replica.OutdatedReplicas;
import io.capstan.storage.log.NodeLog;
import java.util.List;
import java.util.Optional;

/// The reasons for which a [Host] refuses its data folder. Each throws an [Invariant.Violation]
/// that says what to do.
public final class StartRefusals {
    private static final int MAX_NAMED_TABLES = 5;

    private StartRefusals() {}

    /// Checks a folder that a node has used, without starting a host. The disk must discard writes.
    public static void rehearse(
            Disk disk, Entropy entropy, HostOptions options, boolean trustsData) {
        Identity identity =
                Identity.start(disk, entropy, options.name(), Optional.empty()).identity();
        var catalog = new Catalog();
        var outdated = new OutdatedReplicas(catalog, trustsData);
        var history = new FolderHistory(disk, outdated);
        NodeLog log = NodeLog.recover(disk, options.log()).log();
        catalog.replaceAll(BootstrapRows.of(identity.initialCluster()), 0);
        new CatalogFile(disk).load(catalog);
        if (trustsData) return;
        requireRegion(catalog, identity.id(), options.locality());
        history.position()
                .lossOf(log)
                .ifPresent(loss ->
                        requireRefill(loss, outdated.addAllAfterLoss(identity.id()), catalog));
    }

    static void requireRegion(Catalog catalog, NodeId self, Locality locality) {
        new RegionChange(catalog, self, locality)
                .refusal()
                .ifPresent(why -> {
                    throw Invariant.violation("%s", why);
                });
    }

    /// `kept`: the shards that have no other node which could make up for the loss.
    static void requireRefill(String loss, List<ShardId> kept, Catalog catalog) {
        if (kept.isEmpty()) return;
        List<String> tables =
                kept.stream()
                        .flatMap(shard ->
                                catalog
                                        .shard(shard)
                                        .flatMap(row -> catalog.table(row.table()))
                                        .stream())
                        .map(TableEntry::name)
                        .distinct()
                        .sorted()
                        .toList();
        String names =
                String.join(", ", tables.subList(0, Math.min(tables.size(), MAX_NAMED_TABLES)))
                        + (tables.size() > MAX_NAMED_TABLES ? " and more" : "");
        throw Invariant.violation(
                "%s. Acknowledged writes may be lost, and no other node can refill %s of the shards (of %s). Put back a complete copy of the data folder, or start once with --trust-data to go on with what is left",
                loss, kept.size(), names);
    }
}
