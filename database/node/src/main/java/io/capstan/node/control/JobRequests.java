package io.capstan.node.control;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.ClusterSetting;
import io.capstan.core.catalog.Job;
import io.capstan.core.catalog.JobCodec;
import io.capstan.core.catalog.JobEntry;
import io.capstan.core.catalog.JobKeys;
import io.capstan.core.catalog.JobNote;
import io.capstan.core.catalog.MergeableBounds;
import io.capstan.core.catalog.RateLimit;
import io.capstan.core.catalog.TableCopy;
import io.capstan.core.format.Feature;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.ChangeSettings;
import io.capstan.core.request.AdminOperation.ControlJob;
import io.capstan.core.request.AdminOperation.DrainNode;
import io.capstan.core.request.AdminOperation.JobOperation;
import io.capstan.core.request.AdminOperation.MoveLeader;
import io.capstan.core.request.AdminOperation.MoveReplica;
import io.capstan.core.request.AdminOperation.UndrainNode;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Refusal;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.catalog.BoundsRows;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.SystemTableRequests;
import io.capstan.node.control.job.DrainJob;
import io.capstan.node.control.job.Jobs;
import io.capstan.node.control.job.LeaderJob;
import io.capstan.node.control.job.LeasedKind;
import io.capstan.node.control.job.MoveJob;
import io.capstan.node.control.job.NewJob;
import io.capstan.node.control.job.NodeStates;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Works out the change of the system table for a request about jobs or settings. A request that
/// arrives again, also at another node, finds the state that it asks for and succeeds.
record JobRequests(Catalog catalog, CurrentTime now, Predicate<NodeId> alive) {
    ClusterOperation of(JobOperation request) {
        return switch (request) {
            case ControlJob control -> control(control);
            case MoveReplica move ->
                    onShard(move.shard(), shard -> move(shard, move.from(), move.to()));
            case MoveLeader move -> onShard(move.shard(), shard -> moveLeader(shard, move.to()));
            case DrainNode(NodeId node) -> drain(node);
            case UndrainNode(NodeId node) -> undrain(node);
            case ChangeSettings change -> set(change.values());
            case AdminOperation.CopyTable _ ->
                    throw Invariant.violation("%s has a class of its own", request);
        };
    }

    private ClusterOperation control(ControlJob request) {
        long id = request.id();
        List<Bytes> read = List.of(JobKeys.job(id), CatalogKeys.job(id));
        for (JobEntry removal : catalog.jobs())
            if (removal.id() == id) return control(removal, request.action());
        Job job = Jobs.byId(catalog, id).orElse(null);
        if (job == null)
            return refuse(
                    read, ErrorCode.MALFORMED, "there is no job " + id + "; see capstan job list");
        if (request.action() == ControlJob.Action.CANCEL
                && LeasedKind.includes(job)
                && !job.hasEnded())
            return refuse(
                    read,
                    ErrorCode.MALFORMED,
                    "job "
                            + id
                            + " would begin again if it were cancelled; to stop it, run: capstan job pause "
                            + id);
        Job.State wanted =
                switch (request.action()) {
                    case PAUSE -> Job.State.PAUSED;
                    case RESUME -> Job.State.RUNNING;
                    case CANCEL -> Job.State.CANCELLING;
                };
        boolean stops = job.isUndoing() || job.state() == Job.State.CANCELLED;
        if (job.state() == wanted || (stops && wanted == Job.State.CANCELLING))
            return answer(job, List.of());
        if (job.hasEnded() || job.isUndoing())
            return refuse(
                    read,
                    ErrorCode.MALFORMED,
                    "job "
                            + id
                            + (job.hasEnded() ? " has ended" : " is ending")
                            + " already; see capstan job show "
                            + id);
        if (!job.cancellable() && wanted != Job.State.RUNNING)
            return refuse(
                    read,
                    ErrorCode.MALFORMED,
                    "job " + id + " is past the point at which it can stop; wait until it is done");
        Job next =
                job.withState(wanted)
                        .with(job.needsDecision() ? JobNote.NONE : job.note())
                        .updatedAt(now.hybrid());
        List<Mutation> mutations = new ArrayList<>(Jobs.store(catalog, next, now.hybrid()));
        Optional<TableCopy> copy = catalog.copies().of(job);
        // A copy that stops must not keep its table's writers waiting.
        copy.ifPresent(its -> mutations.add(its.at(TableCopy.Stage.COPYING).put()));
        return answer(next, mutations, copy.map(TableCopy::key).stream().toList());
    }

    /// A [JobEntry] is public, and has no states for this: a cancelled removal has failed.
    private ClusterOperation control(JobEntry removal, ControlJob.Action action) {
        long id = removal.id();
        List<Bytes> read = List.of(CatalogKeys.job(id));
        var early = catalog.versionRefusal(Feature.MORE_JOBS, "stopping the removal of a node");
        if (early.isPresent()) return refuse(read, early.get().code(), early.get().message());
        JobEntry next =
                switch (action) {
                    case PAUSE ->
                            removal.withState(
                                    JobEntry.State.RUNNING,
                                    "paused until you run: capstan job resume " + id);
                    case RESUME -> removal.withState(JobEntry.State.RUNNING, "");
                    case CANCEL -> removal.withState(JobEntry.State.FAILED, "cancelled");
                };
        if (!removal.isRunning() && !removal.equals(next))
            return refuse(
                    read,
                    ErrorCode.MALFORMED,
                    "job " + id + " has ended already; see capstan job show " + id);
        boolean pauses = action == ControlJob.Action.PAUSE;
        Mutation mark =
                pauses
                        ? new Mutation.Put(JobKeys.paused(id), Bytes.EMPTY)
                        : new Mutation.Delete(JobKeys.paused(id));
        String description = "remove " + catalog.nameOf(removal.work().node());
        Job shown =
                new NewJob("remove", description, List.of(), Bytes.EMPTY, false)
                        .started(id, now.hybrid());
        if (pauses) shown = shown.withState(Job.State.PAUSED);
        return answer(
                next.isRunning() ? shown : shown.cancelled(),
                List.of(JobCreation.put(next), mark),
                read);
    }

    private ClusterOperation onShard(
            ShardId id, Function<ShardDescriptor, ClusterOperation> operation) {
        return catalog.shard(id)
                .map(operation)
                .orElseGet(() ->
                        refuse(
                                List.of(CatalogKeys.shard(id)),
                                ErrorCode.MALFORMED,
                                "there is no shard " + id + "; see capstan shard list"));
    }

    private ClusterOperation move(ShardDescriptor shard, NodeId from, NodeId to) {
        Optional<String> obstacle =
                NodeStates.hasVoter(shard, from)
                        ? MoveJob.obstacle(catalog, shard, from, to, alive)
                        : Optional.of(
                                "node "
                                        + catalog.nameOf(from)
                                        + " has no voter of "
                                        + Jobs.nameOf(catalog, shard.shard())
                                        + "; see capstan shard list");
        if (shard.configuration().isJoint())
            obstacle =
                    Optional.of(
                            Jobs.nameOf(catalog, shard.shard())
                                    + " is changing its members; try again soon");
        return start(
                shard,
                to,
                MoveJob.of(catalog, shard, from, to, false),
                obstacle.map(why -> new Refusal(ErrorCode.MEMBER_CHANGE_REFUSED, why)));
    }

    private ClusterOperation moveLeader(ShardDescriptor shard, NodeId to) {
        return start(
                shard,
                to,
                LeaderJob.of(catalog, shard, to, false),
                LeaderJob.obstacle(catalog, shard, to, alive)
                        .map(why -> new Refusal(ErrorCode.TRANSFER_REFUSED, why)));
    }

    private ClusterOperation start(
            ShardDescriptor shard, NodeId to, NewJob job, Optional<Refusal> unfit) {
        Optional<Job> same =
                Jobs.on(catalog, shard.shard())
                        .filter(other ->
                                other.kind().equals(job.kind()) && other.data().equals(job.data()));
        if (same.isPresent()) return answer(same.get(), List.of());
        Optional<Refusal> refusal = Jobs.refusal(catalog, job).or(() -> unfit);
        if (refusal.isEmpty()) return JobStart.of(catalog, now, List.of(job));
        return refuse(
                List.of(
                        JobKeys.claim(shard.shard()),
                        CatalogKeys.shard(shard.shard()),
                        CatalogKeys.node(to),
                        JobKeys.drained(to)),
                refusal.get().code(),
                refusal.get().message());
    }

    private ClusterOperation drain(NodeId node) {
        List<Bytes> read = List.of(CatalogKeys.node(node), JobKeys.drained(node));
        if (catalog.node(node).isEmpty()) return refuseUnknown(node);
        Optional<Job> same = DrainJob.on(catalog, node);
        if (same.isPresent() && !same.get().isUndoing()) return answer(same.get(), List.of());
        if (same.isPresent())
            return refuse(
                    List.of(JobKeys.job(same.get().id())),
                    ErrorCode.NO_LEADER,
                    "the last drain of the node is being cancelled; try again soon");
        Optional<JobEntry> other =
                catalog.jobs().stream()
                        .filter(job -> job.isRunning() && JobCreation.involves(job, node))
                        .findFirst();
        if (other.isPresent())
            return refuse(
                    List.of(CatalogKeys.job(other.get().id())),
                    ErrorCode.NODE_BUSY,
                    "job "
                            + other.get().id()
                            + " is already changing node "
                            + catalog.nameOf(node)
                            + "; wait until it is done (see capstan job list)");
        Optional<String> obstacle =
                new Placements(catalog)
                        .refusalByJournal(node, alive)
                        .map(Refusal::message)
                        .or(() -> DrainJob.obstacle(catalog, node, alive))
                        .or(() ->
                                new Placements(catalog)
                                        .refusalToEmpty(node, alive)
                                        .map(Refusal::message));
        if (obstacle.isPresent()) return refuse(read, ErrorCode.NOT_ENOUGH_NODES, obstacle.get());
        return JobStart.of(catalog, now, List.of(DrainJob.of(catalog, node, false)));
    }

    /// Also ends a paused drain, which would never notice.
    private ClusterOperation undrain(NodeId node) {
        if (catalog.node(node).isEmpty()) return refuseUnknown(node);
        List<Mutation> mutations = new ArrayList<>();
        mutations.add(new Mutation.Delete(JobKeys.drained(node)));
        DrainJob.on(catalog, node)
                .ifPresent(job ->
                        mutations.addAll(Jobs.store(catalog, job.cancelled(), now.hybrid())));
        return change(mutations);
    }

    private ClusterOperation release(MergeableBounds bounds) {
        return new JobChange(
                Bytes.EMPTY,
                Bytes.EMPTY,
                List.of(BoundsRows.sameShards(catalog, bounds.table())),
                BoundsRows.ofRelease(catalog, bounds),
                Optional.empty());
    }

    private ClusterOperation set(SortedMap<String, String> values) {
        List<Mutation> mutations = new ArrayList<>();
        for (var entry : values.entrySet()) {
            RateLimit limit = RateLimit.parse(entry.getKey(), entry.getValue()).orElse(null);
            if (limit != null) {
                Refusal unfit = RateLimitCheck.refusal(catalog, limit).orElse(null);
                List<Bytes> read = List.of(CatalogKeys.table(limit.table()), CatalogKeys.ROLES);
                if (unfit != null) return refuse(read, unfit.code(), unfit.message());
                mutations.add(limit.mutation());
                continue;
            }
            Optional<MergeableBounds> released =
                    MergeableBounds.parse(entry.getKey(), entry.getValue());
            if (released.isPresent() && values.size() == 1) return release(released.get());
            Optional<String> problem = ClusterSetting.problem(entry.getKey(), entry.getValue());
            if (problem.isPresent()) return refuse(List.of(), ErrorCode.MALFORMED, problem.get());
            mutations.add(ClusterSetting.named(entry.getKey()).orElseThrow().put(entry.getValue()));
        }
        return change(mutations);
    }

    private JobChange change(List<Mutation> mutations) {
        return new JobChange(
                Bytes.EMPTY,
                Bytes.EMPTY,
                unchanged(mutations.stream().map(Mutation::key).toList()),
                mutations,
                Optional.empty());
    }

    private JobChange answer(Job job, List<Mutation> mutations) {
        return answer(job, mutations, List.of());
    }

    private JobChange answer(Job job, List<Mutation> mutations, List<Bytes> alsoRead) {
        Bytes key = JobKeys.job(job.id());
        return new JobChange(
                key,
                JobCodec.INSTANCE.encode(job),
                unchanged(Stream.concat(Stream.of(key), alsoRead.stream()).toList()),
                mutations,
                Optional.empty());
    }

    private JobChange refuseUnknown(NodeId node) {
        return refuse(
                List.of(CatalogKeys.node(node)),
                ErrorCode.UNKNOWN_NODE,
                "the cluster has no node " + catalog.nameOf(node) + "; see capstan node list");
    }

    private JobChange refuse(List<Bytes> read, ErrorCode code, String why) {
        return new JobChange(
                Bytes.EMPTY,
                Bytes.EMPTY,
                unchanged(read),
                List.of(),
                Optional.of(new Refusal(code, why)));
    }

    private List<Condition> unchanged(List<Bytes> keys) {
        List<Condition> conditions = new ArrayList<>();
        conditions.add(new Condition.Exists(CatalogKeys.CLUSTER_VERSION));
        keys.forEach(key -> conditions.add(SystemTableRequests.unchanged(catalog, key)));
        return conditions;
    }
}
