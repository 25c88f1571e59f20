package io.capstan.node.control;

import static io.capstan.core.request.Refusal.refused;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.directory.Directory;
import io.capstan.core.format.Feature;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.request.AdminOperation.CreateDirectoryTable;
import io.capstan.core.request.AdminOperation.DirectoryChange;
import io.capstan.core.request.AdminOperation.MovePartition;
import io.capstan.core.request.AdminOperation.ResetPartition;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.core.shard.PartitionFormat;
import io.capstan.core.shard.PartitionLayout;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.SystemTableRequests;
import java.util.List;
import java.util.Optional;

/// Works out the change of the system table for a request about a table's directory. A request that
/// arrives again while its job runs gets that job.
record DirectoryRequests(Catalog catalog, CurrentTime now) {
    static Optional<Refusal> refusal(Catalog catalog, CreateDirectoryTable create) {
        return versionRefusal(catalog)
                .or(() ->
                        TableCreation.policyOf(create.placed().table())
                                        instanceof PolicyCheck.Accepted table
                                ? refusal(table.policy(), create.layout())
                                : Optional.empty());
    }

    /// The refusals that do not depend on the present directory.
    static Optional<Refusal> refusal(Catalog catalog, DirectoryChange change) {
        if (change.table().equals(TableId.SYSTEM))
            return refused(ErrorCode.SYSTEM_TABLE, "the system table has no directory");
        if (catalog.table(change.table()).isEmpty() || !catalog.hasAllShards(change.table()))
            return refused(
                    ErrorCode.NO_LEADER,
                    "this node's catalog lacks table "
                            + change.table()
                            + " or one of its shards; unless it was dropped, try again soon");
        return versionRefusal(catalog);
    }

    private static Optional<Refusal> versionRefusal(Catalog catalog) {
        return catalog.versionRefusal(Feature.DIRECTORIES, "partitioning=directory");
    }

    private static Optional<Refusal> refusal(TablePolicy policy, PartitionLayout layout) {
        if (!TableProtocol.of(policy).has(Trait.SPLITS)
                || policy.partitioning() != Partitioning.RANGE
                || TableProtocol.of(policy).keepsPrefixes())
            return refused(
                    ErrorCode.IMPOSSIBLE_POLICY,
                    "only a table with a log whose keys are in order can have a directory");
        return layout.head().length() > PartitionLayout.MAX_HEAD_BYTES
                ? refused(
                        ErrorCode.MALFORMED,
                        "the head of a layout has at most "
                                + PartitionLayout.MAX_HEAD_BYTES
                                + " bytes")
                : Optional.empty();
    }

    /// The condition that the shard still has its entry; empty if it has none.
    static Optional<Condition> entryUnchanged(Catalog catalog, ShardDescriptor shard) {
        return Directory.entryOf(catalog.rows(), shard)
                .map(entry -> Directory.key(shard.table()).concat(entry.prefix()))
                .map(key -> SystemTableRequests.unchanged(catalog, key));
    }

    ClusterOperation of(DirectoryChange change) {
        TableEntry table = catalog.table(change.table()).orElseThrow();
        Directory directory = Directory.in(catalog.rows(), table.id()).orElse(null);
        if (directory == null)
            return refuse(table, ErrorCode.IMPOSSIBLE_POLICY, Directory.missingIn(table.name()));
        PartitionFormat format = directory.layout().format();
        Bytes prefix = format.prefixOf(change.partition()).orElse(null);
        if (prefix == null)
            return refuse(
                    table,
                    ErrorCode.MALFORMED,
                    "the name of a partition of '"
                            + table.name()
                            + "' must be "
                            + format.nameRule());
        var request = new PartitionRequest(catalog, now, table, directory, prefix);
        return switch (change) {
            case MovePartition move -> request.move(move.options(), move.nodes());
            case ResetPartition _ -> request.reset();
        };
    }

    private ClusterOperation refuse(TableEntry table, ErrorCode code, String why) {
        Condition sameLayout = SystemTableRequests.unchanged(catalog, Directory.key(table.id()));
        return new JobChange(
                Bytes.EMPTY, Bytes.EMPTY, List.of(sameLayout), List.of(), refused(code, why));
    }
}
