package io.capstan.node.recovery;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobEntry;
import io.capstan.core.catalog.JobEntryCodec;
import io.capstan.core.catalog.JobKeys;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.NodeEntryCodec;
import io.capstan.core.catalog.PolicyChangeCodec;
import io.capstan.core.catalog.TableCopy;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.compat.ReleasedCatalogRows;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.request.Mutation;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.node.catalog.BootstrapRows;
import io.capstan.node.catalog.BoundsIntent;
import io.capstan.node.catalog.BoundsKeys;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.LostHistory;
import io.capstan.node.control.copy.CopyRows;
import io.capstan.node.control.epoch.EpochRows;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.control.job.LeasedKind;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// Turns the newest surviving catalog into that of the recovered cluster.
final class CatalogRewrite {
    private static final String INTERRUPTED = "ended by capstan recover";

    private final Catalog old;
    private final SortedMap<Bytes, Bytes> rows;

    CatalogRewrite(Catalog old) {
        this.old = old;
        rows = new TreeMap<>(old.rows());
    }

    /// The catalog with its running online copies cancelled. Until the switch the source has all
    /// rows, and the target only some.
    static Catalog withoutCopies(Catalog catalog) {
        var rewrite = new CatalogRewrite(catalog);
        for (TableCopy copy : catalog.copies().running())
            rewrite.apply(new CopyRows(catalog).cancellation(copy));
        var rest = new Catalog();
        rest.replaceAll(rewrite.rows, catalog.version());
        return rest;
    }

    private void apply(List<Mutation> changes) {
        for (Mutation change : changes)
            rows.compute(
                    change.key(),
                    (_, _) -> change instanceof Mutation.Put put ? put.value() : null);
    }

    /// Readers of feeds may have got writes that are lost, so no feed continues from before this
    /// time.
    void setRecoveryTime(HybridTime time) {
        rows.put(CatalogKeys.RECOVERED, Bytes.ofLong(time.value()));
        rows.subMap(LostHistory.PREFIX, LostHistory.PREFIX.prefixEnd()).clear();
    }

    void setLostAfter(ShardDescriptor shard, HybridTime time) {
        rows.put(LostHistory.key(shard.shard()), LostHistory.value(shard.table(), time));
    }

    SortedMap<Bytes, Bytes> rows() {
        return rows;
    }

    /// The fence: every node refuses all that a removed node sends, and tells it so.
    void remove(NodeEntry node) {
        rows.remove(CatalogKeys.node(node.id()));
        rows.remove(CatalogKeys.confirmed(node.id()));
        rows.putIfAbsent(CatalogKeys.removedNode(node.id()), NodeEntryCodec.INSTANCE.encode(node));
    }

    /// A drained survivor may have to hold replicas now.
    void endJobs(HybridTime now) {
        for (Job job : Jobs.unfinished(old))
            if (!LeasedKind.isStanding(job)) apply(Jobs.store(old, job.failed(INTERRUPTED), now));
        for (JobEntry job : old.jobs())
            if (job.isRunning())
                rows.put(
                        CatalogKeys.job(job.id()),
                        JobEntryCodec.INSTANCE.encode(
                                job.withState(JobEntry.State.FAILED, INTERRUPTED)));
        for (BoundsIntent intent : old.intents()) rows.remove(intent.key());
        rows.subMap(JobKeys.DRAINED, JobKeys.DRAINED.prefixEnd()).clear();
    }

    long counter(Bytes key) {
        return old.row(key).map(row -> row.longAt(0)).orElse(1L);
    }

    void setCounter(Bytes key, long next) {
        rows.put(key, Bytes.ofLong(next));
    }

    void setSystemShard(ShardDescriptor shard) {
        put(shard);
        put(BootstrapRows.systemTable(1));
    }

    /// An id that no shard has any more counts as merged into the shard that has its first key, so
    /// the records of transactions that name it still lead somewhere.
    void setShards(TableId table, List<ShardDescriptor> shards, List<ShardDescriptor> former) {
        for (ShardDescriptor gone : former) {
            ShardDescriptor heir =
                    shards.stream()
                            .filter(shard -> shard.range().contains(gone.range().from()))
                            .findFirst()
                            .orElseThrow();
            rows.remove(CatalogKeys.shard(gone.shard()));
            // It names replicas that the recovered shard does not have.
            rows.remove(EpochRows.key(gone.shard()));
            if (!old.lacks(gone, Trait.ONE_ORDER))
                rows.put(
                        BoundsKeys.merged(gone.shard()),
                        Bytes.ofLong(heir.shard().value()).concat(Bytes.ofLong(table.value())));
        }
        for (ShardDescriptor shard : shards) {
            rows.remove(BoundsKeys.merged(shard.shard()));
            put(shard);
        }
    }

    /// The policy says what is true, so that its guarantees are, and an alteration can raise it.
    void setOneReplica(TableEntry table, int wanted) {
        TablePolicy one = OneReplica.policyOf(table.policy());
        put(new TableEntry(table.id(), table.name(), one));
        old.policyChange(table.id())
                .ifPresent(last ->
                        rows.put(
                                CatalogKeys.policyChange(table.id()),
                                PolicyChangeCodec.INSTANCE.encode(
                                        new PolicyChange(
                                                table.id(),
                                                last.number() + 1,
                                                PolicyChange.Stage.DONE,
                                                table.policy(),
                                                one,
                                                last.historySince()))));
        boolean takesAnyNumber = old.clusterVersion() >= Feature.DECLARED_REPLICAS.since();
        DeclaredReplicas declared =
                takesAnyNumber ? DeclaredReplicas.of(wanted) : DeclaredReplicas.DEFAULT;
        if (wanted > 1
                && wanted >= declared.total()
                && DeclaredReplicas.in(rows, table.id()).isEmpty())
            rows.put(declared.key(table.id()), declared.rowValue());
    }

    private void put(ShardDescriptor shard) {
        rows.put(CatalogKeys.shard(shard.shard()), ShardDescriptorCodec.INSTANCE.encode(shard));
    }

    private void put(TableEntry table) {
        rows.put(
                CatalogKeys.table(table.name()),
                ReleasedCatalogRows.toStore(
                        table, old.row(CatalogKeys.table(table.name())), old::clusterVersion));
    }
}
