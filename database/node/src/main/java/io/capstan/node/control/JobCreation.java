package io.capstan.node.control;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.ClusterSettings;
import io.capstan.core.catalog.JobEntry;
import io.capstan.core.catalog.JobEntry.State;
import io.capstan.core.catalog.JobEntry.Work;
import io.capstan.core.catalog.JobEntryCodec;
import io.capstan.core.catalog.JobKeys;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Refusal;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.SystemTableRequests;
import io.capstan.node.control.job.NodeStates;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/// A job that removes a node, as one conditional change of the system table: the job's row and the
/// job counter, provided that no other job has started, no table has been created and neither node
/// has changed since the catalog was read.
///
/// A job that cannot continue because its replacement node is lost is replaced by a new job for the
/// same node. If the same job is requested again once its node is down, only that fact is recorded.
record JobCreation(JobEntry job, List<Condition> conditions, List<Mutation> mutations)
        implements ClusterOperation {
    /// How many finished jobs stay visible; the oldest is deleted when another job starts.
    static final int MAX_FINISHED = 32;

    JobCreation {
        conditions = List.copyOf(conditions);
        mutations = List.copyOf(mutations);
    }

    /// Why the job cannot start, as far as this node knows; empty if it can.
    static Optional<Refusal> refusal(Catalog catalog, Work work, Predicate<NodeId> alive) {
        return unknown(catalog, work.node())
                .or(() -> conflictingJob(catalog, work, alive))
                .or(() -> new Placements(catalog).refusalByJournal(work.node(), alive))
                .or(() ->
                        switch (work) {
                            case Work.Replace(NodeId node, NodeId replacement) ->
                                    unsuitable(catalog, node, replacement, alive);
                            case Work.Remove(NodeId node) -> withoutPlacement(catalog, node, alive);
                        })
                .or(() -> new Placements(catalog).refusalToEmpty(work.node(), alive));
    }

    private static Optional<Refusal> unknown(Catalog catalog, NodeId node) {
        if (catalog.isRemoved(node))
            return refused(
                    ErrorCode.UNKNOWN_NODE,
                    "node "
                            + catalog.nameOf(node)
                            + " was removed from the cluster already; see capstan node list");
        if (catalog.node(node).isPresent()) return Optional.empty();
        return refused(
                ErrorCode.NO_LEADER,
                "this node's catalog has no node "
                        + node
                        + "; if it has just joined, try again soon");
    }

    private static Optional<Refusal> conflictingJob(
            Catalog catalog, Work work, Predicate<NodeId> alive) {
        for (JobEntry job : catalog.jobs()) {
            if (!job.isRunning() || isReplacedBy(job, work, alive)) continue;
            boolean held = involves(job, work.node());
            if (!held && work.target().filter(target -> involves(job, target)).isEmpty()) continue;
            NodeId node = held ? work.node() : work.target().orElseThrow();
            return refused(
                    ErrorCode.NODE_BUSY,
                    "job "
                            + job.id()
                            + " is already changing node "
                            + catalog.nameOf(node)
                            + "; wait until it is done (see capstan node list)");
        }
        return Optional.empty();
    }

    static boolean involves(JobEntry job, NodeId node) {
        return job.work().node().equals(node) || job.work().target().equals(Optional.of(node));
    }

    /// Whether a new job for the same node replaces this one, because the node that should take
    /// over is lost.
    private static boolean isReplacedBy(JobEntry job, Work work, Predicate<NodeId> alive) {
        return job.work().node().equals(work.node())
                && job.work().target().filter(target -> !alive.test(target)).isPresent();
    }

    private static Optional<Refusal> unsuitable(
            Catalog catalog, NodeId node, NodeId replacement, Predicate<NodeId> alive) {
        Optional<Refusal> unknown = unknown(catalog, replacement);
        if (unknown.isPresent()) return unknown;
        String name = catalog.nameOf(replacement);
        if (node.equals(replacement))
            return unsuitable("node " + name + " cannot replace itself; choose another one");
        if (NodeStates.isDrained(catalog, replacement))
            return unsuitable(
                    "node " + name + " is drained; first run: capstan node undrain " + name);
        if (!alive.test(replacement))
            return unsuitable("node " + name + " is not alive; start it, or choose another one");
        // The balancer soon gives every new node some shards. Those that both hold go elsewhere.
        if (ClusterSettings.of(catalog.rows()).balancing())
            return withoutPlacement(catalog, node, alive);
        for (ShardDescriptor shard : catalog.shards())
            if (shard.holdsRowsOn(node)
                    && NodeStates.hasVoter(shard, replacement)
                    && !hasOtherVoters(catalog, shard, node))
                return unsuitable(
                        "node "
                                + name
                                + " already holds a replica of "
                                + shard.shard()
                                + ", like "
                                + catalog.nameOf(node)
                                + "; choose a node that has just joined, or use capstan node"
                                + " remove "
                                + catalog.nameOf(node));
        return Optional.empty();
    }

    /// The system group may have grown onto a node that was started as a replacement. That is no
    /// obstacle if the group still survives a failure afterwards.
    private static boolean hasOtherVoters(Catalog catalog, ShardDescriptor shard, NodeId leaving) {
        return shard.shard().equals(ShardId.SYSTEM)
                && NodeStates.systemSizeWithout(catalog, leaving) > 1;
    }

    /// Whether the shard gives up its replica on this node without a successor ([SystemGroup]).
    static boolean isShrinking(Catalog catalog, ShardDescriptor shard, NodeId leaving) {
        return shard.shard().equals(ShardId.SYSTEM)
                && !SystemGroup.needsSuccessor(catalog, leaving);
    }

    private static Optional<Refusal> unsuitable(String why) {
        return refused(ErrorCode.NODE_UNFIT, why);
    }

    /// Another node must be able to take every replica of this one.
    private static Optional<Refusal> withoutPlacement(
            Catalog catalog, NodeId node, Predicate<NodeId> alive) {
        List<NodeId> places = ReplicaPlacement.candidates(catalog, alive, node);
        String name = catalog.nameOf(node);
        if (catalog.nodes().size() == 1)
            return refused(
                    ErrorCode.NOT_ENOUGH_NODES,
                    "node " + name + " is the last node of its cluster and cannot be removed");
        for (ShardDescriptor shard : catalog.shards()) {
            if (!NodeStates.hasVoter(shard, node)) continue;
            if (!places.isEmpty() && isShrinking(catalog, shard, node)) continue;
            if (places.stream().anyMatch(place -> !NodeStates.hasVoter(shard, place))) continue;
            int voters = shard.configuration().voters().size();
            // During a move, both the old and the new node have a voter.
            if (places.size() >= voters) continue;
            return refused(
                    ErrorCode.NOT_ENOUGH_NODES,
                    "without "
                            + name
                            + " table '"
                            + catalog.table(shard.table()).map(TableEntry::name).orElse("?")
                            + "' would have "
                            + (voters - 1)
                            + " of its "
                            + voters
                            + " replicas, because no other live node can take one; start a"
                            + " new node, then: capstan node replace "
                            + name
                            + " --with NAME");
        }
        return Optional.empty();
    }

    /// The running job that already does this work.
    static Optional<JobEntry> running(Catalog catalog, Work work) {
        return catalog.jobOn(work.node()).filter(job -> job.work().equals(work));
    }

    /// `lost`: whether the node is not alive.
    static JobCreation of(Catalog catalog, Work work, boolean lost) {
        return running(catalog, work)
                .map(job -> ofLost(catalog, job))
                .orElseGet(() -> newJob(catalog, work, lost));
    }

    private static JobCreation ofLost(Catalog catalog, JobEntry job) {
        JobEntry next = job.withNodeLost();
        return new JobCreation(
                next,
                List.of(SystemTableRequests.unchanged(catalog, CatalogKeys.job(job.id()))),
                List.of(put(next)));
    }

    private static JobCreation newJob(Catalog catalog, Work work, boolean lost) {
        long id = nextId(catalog);
        JobEntry job = new JobEntry(id, work, lost, State.RUNNING, "");
        List<Condition> conditions = new ArrayList<>();
        conditions.add(new Condition.Exists(CatalogKeys.CLUSTER_VERSION));
        conditions.add(SystemTableRequests.unchanged(catalog, CatalogKeys.NEXT_JOB));
        conditions.add(SystemTableRequests.unchanged(catalog, CatalogKeys.NEXT_SHARD));
        conditions.add(SystemTableRequests.unchanged(catalog, CatalogKeys.node(work.node())));
        work.target()
                .ifPresent(node ->
                        conditions.add(
                                SystemTableRequests.unchanged(catalog, CatalogKeys.node(node))));
        List<Mutation> mutations = new ArrayList<>();
        mutations.add(put(job));
        mutations.add(new Mutation.Put(CatalogKeys.NEXT_JOB, Bytes.ofLong(id + 1)));
        catalog.jobOn(work.node())
                .ifPresent(before -> {
                    conditions.add(
                            SystemTableRequests.unchanged(catalog, CatalogKeys.job(before.id())));
                    mutations.add(put(before.withState(State.FAILED, "replaced by job " + id)));
                });
        for (JobEntry old : expiredJobs(catalog)) {
            mutations.add(new Mutation.Delete(CatalogKeys.job(old.id())));
            mutations.add(new Mutation.Delete(JobKeys.paused(old.id())));
        }
        return new JobCreation(job, conditions, mutations);
    }

    static long nextId(Catalog catalog) {
        return catalog.row(CatalogKeys.NEXT_JOB)
                .filter(row -> row.length() == Long.BYTES)
                .map(row -> row.longAt(0))
                .orElse(1L);
    }

    private static List<JobEntry> expiredJobs(Catalog catalog) {
        List<JobEntry> finished = catalog.jobs().stream().filter(job -> !job.isRunning()).toList();
        return finished.subList(0, Math.max(0, finished.size() - MAX_FINISHED));
    }

    static Mutation put(JobEntry job) {
        return new Mutation.Put(CatalogKeys.job(job.id()), JobEntryCodec.INSTANCE.encode(job));
    }

    @Override
    public Bytes key() {
        return CatalogKeys.job(job.id());
    }

    @Override
    public Bytes value() {
        return JobEntryCodec.INSTANCE.encode(job);
    }

    @Override
    public Optional<Refusal> refusalAfterChange(Bytes changed, Optional<Bytes> actual) {
        return Optional.empty();
    }

    private static Optional<Refusal> refused(ErrorCode code, String message) {
        return Optional.of(new Refusal(code, message));
    }
}
