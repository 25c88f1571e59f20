package io.capstan.node.control.copy;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobKeys;
import io.capstan.core.catalog.TableCopy;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.catalog.VersionHold;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.TableId;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.locality.Placement;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.SystemTableRequests;
import io.capstan.node.catalog.TableRows;
import io.capstan.node.control.job.JobStep;
import io.capstan.node.control.job.Jobs;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// The writes to the system table that end a copy. Each is one write, so a name always has exactly
/// one table.
public record CopyRows(Catalog catalog) {

    /// Gives the name to the target, and removes the source.
    JobStep switchOver(Job done, TableCopy copy, HybridTime completeAt) {
        TableEntry source = catalog.table(copy.source().id()).orElseThrow();
        String name = source.name();
        var target = new TableEntry(copy.target().id(), name, copy.target().policy());
        Bytes placement = Placement.key(source.id());
        List<Condition> conditions =
                unchanged(
                        copy.key(),
                        CatalogKeys.table(name),
                        CatalogKeys.policyChange(source.id()),
                        placement);
        conditions.addAll(TableRows.sameShards(catalog, target));
        conditions.addAll(TableRows.sameShards(catalog, source));
        for (ShardDescriptor shard : catalog.shardsOf(source.id()).values())
            conditions.addAll(unchanged(CatalogKeys.shard(shard.shard())));
        List<Mutation> mutations = new ArrayList<>();
        mutations.add(
                putOrDelete(
                        CatalogKeys.commitWait(name),
                        Optional.of(Bytes.EMPTY).filter(_ -> target.policy().commitWait())));
        mutations.add(TableRows.replace(catalog, name, target));
        mutations.add(copy.switchedAt(completeAt).put());
        mutations.add(putOrDelete(Placement.key(target.id()), catalog.row(placement)));
        conditions.addAll(unchanged(DeclaredReplicas.keys(source.id()).toArray(Bytes[]::new)));
        DeclaredReplicas.in(catalog.rows(), source.id())
                .flatMap(old ->
                        old.afterChoice(source.policy().replicas(), target.policy().replicas()))
                .ifPresent(its ->
                        mutations.add(new Mutation.Put(its.key(target.id()), its.rowValue())));
        mutations.addAll(TableRows.removal(catalog, source.id()));
        mutations.add(new Mutation.Delete(holdKey(copy)));
        return new JobStep.Write(done, conditions, mutations);
    }

    /// Removes the half-filled table.
    JobStep cancel(Job cancelled, TableCopy copy) {
        List<Condition> conditions = unchanged(copy.key());
        conditions.addAll(TableRows.sameShards(catalog, copy.target()));
        catalog.table(copy.source().id())
                .ifPresent(
                        source -> conditions.addAll(unchanged(CatalogKeys.table(source.name()))));
        return new JobStep.Write(cancelled, conditions, cancellation(copy));
    }

    /// The same without its job and conditions.
    public List<Mutation> cancellation(TableCopy copy) {
        List<Mutation> mutations = new ArrayList<>(TableRows.removal(catalog, copy.target().id()));
        mutations.add(new Mutation.Delete(holdKey(copy)));
        mutations.add(
                catalog.table(copy.source().id()).isPresent()
                        ? copy.at(TableCopy.Stage.CANCELLED).put()
                        : new Mutation.Delete(copy.key()));
        return mutations;
    }

    /// Adds what goes with a dropped table. The job of a running copy removes that itself, so it
    /// must not stay paused.
    public void addDrop(
            TableId table, HybridTime now, List<Condition> conditions, List<Mutation> mutations) {
        for (TableCopy copy : catalog.copies().leadingTo(table)) {
            conditions.addAll(unchanged(copy.key()));
            if (!copy.isRunning()) {
                mutations.add(new Mutation.Delete(copy.key()));
                continue;
            }
            conditions.addAll(unchanged(JobKeys.job(copy.job())));
            Jobs.byId(catalog, copy.job())
                    .filter(job -> job.state() == Job.State.PAUSED)
                    .ifPresent(job ->
                            mutations.addAll(
                                    Jobs.store(catalog, job.withState(Job.State.RUNNING), now)));
        }
    }

    /// Keeps the versions that the source's feed still has to deliver, also while the job is
    /// paused.
    public static List<Mutation> hold(TableCopy copy, HybridTime since) {
        if (!TableProtocol.of(copy.source().policy()).has(Trait.ONE_ORDER)) return List.of();
        var hold =
                new VersionHold(
                        since,
                        since.plusMillis(VersionHold.MAX_AGE.toMillis()),
                        List.of(copy.source().id()));
        return List.of(new Mutation.Put(holdKey(copy), hold.encode()));
    }

    private static Bytes holdKey(TableCopy copy) {
        return VersionHold.key(copy.job());
    }

    private static Mutation putOrDelete(Bytes key, Optional<Bytes> value) {
        return value.isPresent() ? new Mutation.Put(key, value.get()) : new Mutation.Delete(key);
    }

    private List<Condition> unchanged(Bytes... keys) {
        List<Condition> conditions = new ArrayList<>();
        for (Bytes key : keys) conditions.add(SystemTableRequests.unchanged(catalog, key));
        return conditions;
    }
}
