package io.capstan.node.control;

import io.capstan.core.Bytes;
import io.capstan.core.Invariant;
import io.capstan.core.access.RoleChange;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.JobEntry;
import io.capstan.core.catalog.JobEntry.Work;
import io.capstan.core.catalog.JobEntryCodec;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.field.Fields;
import io.capstan.core.format.Feature;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.locality.DeclaredReplicas;
import io.capstan.core.locality.JournalName;
import io.capstan.core.locality.Localities;
import io.capstan.core.locality.Placement;
import io.capstan.core.policy.LevelResolver;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Result;
import io.capstan.core.request.Row;
import io.capstan.core.secret.AccessKey;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.actor.ActorStatus;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.actor.Outbox;
import io.capstan.kernel.actor.Timer;
import io.capstan.kernel.time.CurrentTime;
import io.capstan.node.Protocols;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.CatalogActor;
import io.capstan.node.catalog.MemberVersions;
import io.capstan.node.catalog.NoMessage;
import io.capstan.node.catalog.SystemTableRequests;
import io.capstan.node.control.job.NodeStates;
import io.capstan.placement.PlacementRule;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/// Runs operations on the whole cluster, such as creating a table or starting a job, for clients of
/// this node: works out the change, has the system group apply it, and works it out again if the
/// catalog changed in the meantime.
///
/// A repeated request to the same node gets the outcome of the first one. At another node it finds
/// that the table exists already, or is gone, and is refused like any second request. A job that is
/// requested again while it runs is the same job. An operation takes effect once, however many
/// nodes get the request ([AppliedRequest]).
public final class ClusterOperations implements CatalogActor {
    /// The most operations in progress; a further one is refused with `CAP-1103`.
    static final int MAX_PENDING = 64;

    /// How often an operation is worked out again because others changed the catalog.
    static final int MAX_ATTEMPTS = 16;

    /// How many outcomes are kept for repeated requests.
    private static final int MAX_COMPLETED = 256;

    private record PendingOperation(
            RequestTag tag,
            AdminOperation.ClusterAdminOperation requested,
            Fields fields,
            ClusterOperation operation,
            List<Mutation> written,
            int attempts) {}

    private record PendingDrop(PendingOperation entry, DropPreparation preparation) {}

    private static final Timer DROPS = new Timer("drops");

    private final SortedMap<RequestId, PendingDrop> drops = new TreeMap<>();
    private final Catalog catalog;
    private final SystemTableRequests calls;

    private final Function<NodeId, Liveness> liveness;
    private final Predicate<NodeId> alive;
    private final Optional<Consistency> defaultLevel;
    private final MemberVersions members;
    private final MemoryCapacity memory;
    private final Supplier<AccessKeySealing> sealing;
    private final SortedMap<RequestId, PendingOperation> pending = new TreeMap<>();
    private final Map<RequestId, NodeOutcome> completed = new LinkedHashMap<>();

    /// `liveness`: this node's view of the others. `defaultLevel`: the default level of tables
    /// created without one, if the cluster has chosen one.
    public ClusterOperations(
            Catalog catalog,
            SystemTableRequests calls,
            Function<NodeId, Liveness> liveness,
            Optional<Consistency> usualLevel,
            MemberVersions members,
            long memoryTableBytes,
            Supplier<AccessKeySealing> sealing) {
        this.sealing = sealing;
        memory = new MemoryCapacity(catalog, memoryTableBytes);
        this.catalog = catalog;
        this.calls = calls;

        this.liveness = liveness;
        alive = node -> liveness.apply(node) == Liveness.ALIVE;
        this.defaultLevel = usualLevel;
        this.members = members;
    }

    @Override
    public void requested(CurrentTime now, Request request, Outbox<NoMessage> out) {
        if (!(request.operation() instanceof AdminOperation.ClusterAdminOperation requested))
            return;
        NodeOutcome known = completed.get(request.id());
        if (known != null) out.reply(request.id(), known);
        else start(now, request.tag(), requested, request.fields(), 1, out);
    }

    private void start(
            CurrentTime now,
            RequestTag tag,
            AdminOperation.ClusterAdminOperation requested,
            Fields fields,
            int tries,
            Outbox<NoMessage> out) {
        var applied = new AppliedRequest(catalog, tag);
        Optional<NodeOutcome> answer =
                isDrop(requested) && applied.isNoted()
                        ? Optional.of(doneAlready(List.of()))
                        : immediateAnswer(requested, tries, applied.hasRoom(now.hybrid()));
        if (answer.isPresent()) {
            finish(tag.id(), answer.get(), out);
            return;
        }
        ClusterOperation operation =
                switch (requested) {
                    case AdminOperation.CreateTable create -> creation(create, Placement.NONE);
                    case AdminOperation.CreatePlacedTable create -> creation(create);
                    case AdminOperation.PlaceTable place -> new Placements(catalog).change(place);
                    case AdminOperation.CreateDirectoryTable create ->
                            creation(create.placed()).withDirectory(create.layout());
                    case AdminOperation.DirectoryChange change ->
                            new DirectoryRequests(catalog, now).of(change);
                    case AdminOperation.CreateGrowingTable create ->
                            creation(create.table(), Placement.NONE)
                                    .declaring(DeclaredReplicas.DEFAULT);
                    case AdminOperation.CopyTable copy ->
                            new CopyStart(catalog, now, alive, this::nodesForNewTable).of(copy);
                    case AdminOperation.JobOperation job ->
                            new JobRequests(catalog, now, alive).of(job);
                    case AdminOperation.BoundsRequest bounds ->
                            new BoundsRequests(catalog, now).of(bounds);
                    case AdminOperation.AlterTable alter ->
                            TableAlteration.of(
                                    catalog, alter, NodeStates.takers(catalog).size(), alive);
                    case AdminOperation.DropTable(String name) ->
                            TableRemoval.of(catalog, name, now.hybrid());
                    case AdminOperation.StatisticsRequest _, AdminOperation.SagaRequest _ ->
                            throw Invariant.violation("%s does not change the catalog", requested);
                    case AdminOperation.DropTableWithId drop ->
                            TableRemoval.of(catalog, drop.name(), now.hybrid());
                    case AdminOperation.RenameTables rename -> TableRenaming.of(catalog, rename);
                    case AdminOperation.ReplaceNode(NodeId node, NodeId replacement) ->
                            JobCreation.of(
                                    catalog,
                                    new Work.Replace(node, replacement),
                                    !alive.test(node));
                    case AdminOperation.RemoveNode(NodeId node) ->
                            JobCreation.of(catalog, new Work.Remove(node), !alive.test(node));
                    case AdminOperation.RaiseVersion(int version) ->
                            VersionRaise.of(catalog, version);
                    case AdminOperation.ChangeRoles roles ->
                            RoleUpdate.of(
                                    catalog, roles.changes(), fields, sealing.get(), now.hybrid());
                };
        Optional<Refusal> tooLarge = memory.refusal(requested, operation);
        if (tooLarge.isPresent()) {
            finish(tag.id(), tooLarge.get(), out);
            return;
        }
        var entry = new PendingOperation(tag, requested, fields, operation, List.of(), tries);
        if (operation.takesNewId() && !operation.mutations().isEmpty() && applied.isNoted())
            finish(
                    tag.id(),
                    new Outcome.Unknown(
                            "an earlier attempt of this request has taken effect; look at the tables and jobs"),
                    out);
        else if (operation instanceof TableRemoval removal
                && DropPreparation.isNeeded(catalog, removal.table())) {
            drops.putIfAbsent(
                    tag.id(),
                    new PendingDrop(
                            entry,
                            new DropPreparation(
                                    catalog,
                                    calls,
                                    node -> liveness.apply(node) != Liveness.DEAD,
                                    removal.table(),
                                    tag.id(),
                                    now.hybrid())));
            advanceDrops(now, out);
        } else send(now, entry, tag.expiry(), out);
    }

    private static boolean isDrop(AdminOperation requested) {
        return requested instanceof AdminOperation.DropTable
                || requested instanceof AdminOperation.DropTableWithId;
    }

    private void send(
            CurrentTime now, PendingOperation entry, HybridTime expiry, Outbox<NoMessage> out) {
        List<Condition> conditions = new ArrayList<>(entry.operation.conditions());
        List<Mutation> mutations = new ArrayList<>(entry.operation.mutations());
        if (!mutations.isEmpty() && !(entry.operation instanceof VersionRaise))
            new AppliedRequest(catalog, entry.tag).guard(now.hybrid(), conditions, mutations);
        Request call = calls.changeBefore(expiry, now, conditions, mutations);
        pending.put(
                call.id(),
                new PendingOperation(
                        entry.tag,
                        entry.requested,
                        entry.fields,
                        entry.operation,
                        mutations,
                        entry.attempts));
        out.call(call);
    }

    @Override
    public void timerFired(CurrentTime now, Outbox<NoMessage> out) {
        advanceDrops(now, out);
    }

    private void advanceDrops(CurrentTime now, Outbox<NoMessage> out) {
        for (PendingDrop drop : List.copyOf(drops.values())) {
            RequestTag tag = drop.entry.tag;
            if (drop.preparation.isOverdue(now.hybrid())) {
                drops.remove(tag.id());
                finish(tag.id(), drop.preparation.refusal(), out);
            } else if (drop.preparation.advance(now, out::call) && calls.hasRoom()) {
                drops.remove(tag.id());
                send(now, drop.entry, HybridTime.min(tag.expiry(), drop.preparation.expiry()), out);
            }
        }
        if (!drops.isEmpty()) out.schedule(DROPS, DropPreparation.PAUSE);
    }

    /// The answer that needs no change; empty if there is something to do.
    private Optional<NodeOutcome> immediateAnswer(
            AdminOperation.ClusterAdminOperation requested, int tries, boolean canBeNoted) {
        if (catalog.version() == 0) return Optional.of(catalogNotLoaded());
        Optional<? extends NodeOutcome> atOnce =
                switch (requested) {
                    case AdminOperation.CreateTable create -> creationRefusal(create);
                    case AdminOperation.CreatePlacedTable create -> creationRefusal(create);
                    case AdminOperation.CreateDirectoryTable create ->
                            DirectoryRequests.refusal(catalog, create)
                                    .or(() -> creationRefusal(create.placed()));
                    case AdminOperation.DirectoryChange change ->
                            DirectoryRequests.refusal(catalog, change);
                    case AdminOperation.PlaceTable place ->
                            catalog.versionRefusal(Feature.REGIONS, "a placement")
                                    .or(() -> new Declarations(catalog).refusal(place));
                    case AdminOperation.CreateGrowingTable create ->
                            creationRefusal(create.table());
                    case AdminOperation.CopyTable _ ->
                            catalog.versionRefusal(Feature.TABLE_COPIES, "copying a table");
                    case AdminOperation.JobOperation _ ->
                            catalog.versionRefusal(Feature.JOBS, "this command");
                    case AdminOperation.BoundsRequest bounds ->
                            BoundsRequests.refusal(catalog, bounds);
                    case AdminOperation.AlterTable alter when JournalName.isOne(alter.name()) ->
                            Optional.of(
                                    new Refusal(
                                            ErrorCode.MALFORMED,
                                            "a journal keeps its policy, because it may hold tentative commits"));
                    case AdminOperation.AlterTable _ ->
                            catalog.versionRefusal(Feature.POLICY_CHANGES, "altering a table");
                    case AdminOperation.DropTable(String name) ->
                            TableRemoval.refusal(catalog, name)
                                    .or(() -> TableRemoval.refusalByJournal(catalog, name));
                    case AdminOperation.StatisticsRequest _, AdminOperation.SagaRequest _ ->
                            Optional.empty();
                    case AdminOperation.DropTableWithId drop ->
                            TableRenaming.refusalUnlessNamed(catalog, drop.id(), drop.name())
                                    .or(() -> TableRemoval.refusal(catalog, drop.name()));
                    case AdminOperation.RenameTables rename ->
                            TableRenaming.refusal(catalog, rename);
                    case AdminOperation.ReplaceNode(NodeId node, NodeId replacement) ->
                            jobAnswer(new Work.Replace(node, replacement));
                    case AdminOperation.RemoveNode(NodeId node) -> jobAnswer(new Work.Remove(node));
                    case AdminOperation.RaiseVersion(int version) ->
                            VersionRaise.refusal(catalog, members, alive, version);
                    case AdminOperation.ChangeRoles roles
                            when roles.changes().stream().anyMatch(AccessKey::isChangedBy) ->
                            catalog.versionRefusal(Feature.GATEWAYS, "an access key");
                    case AdminOperation.ChangeRoles roles ->
                            roles.changes().stream()
                                            .anyMatch(RoleChange.SetAttribute.class::isInstance)
                                    ? catalog.versionRefusal(
                                            Feature.SQL_OBJECTS, "an attribute of a role")
                                    : Optional.empty();
                };
        if (atOnce.isPresent()) return Optional.of(atOnce.get());
        if (canBeNoted
                && pending.size() + drops.size() < MAX_PENDING
                && calls.hasRoom()
                && tries <= MAX_ATTEMPTS) return Optional.empty();
        return Optional.of(
                new Refusal(
                        ErrorCode.OVERLOADED,
                        "too many cluster operations are running; try again later"));
    }

    private TableCreation creation(AdminOperation.CreatePlacedTable create) {
        var declarations = new Declarations(catalog);
        if (!(declarations.placement(create.options())
                instanceof ParseResult.Value<Placement>(Placement placement)))
            throw Invariant.violation("%s was not refused", create);
        TableCreation creation = creation(declarations.fitted(create), placement);
        return Declarations.in(create.options()).map(creation::declaring).orElse(creation);
    }

    private TableCreation creation(AdminOperation.CreateTable create, Placement placement) {
        TablePolicy policy = TableCreation.policyOf(create).orElseThrow();
        return TableCreation.of(
                catalog,
                create.name(),
                create.levelExplicit()
                        ? policy
                        : LevelResolver.withClusterDefault(
                                policy, defaultLevel, Protocols.REGISTRY),
                placement,
                nodesForNewTable(policy.replicas(), placement));
    }

    private Optional<Refusal> creationRefusal(AdminOperation.CreatePlacedTable create) {
        var declarations = new Declarations(catalog);
        AdminOperation.CreateTable table = declarations.fitted(create);
        return declarations
                .refusal(create.options())
                .or(() -> creationRefusal(table))
                .or(() -> catalog.versionRefusal(Feature.REGIONS, "a placement"))
                .or(() ->
                        new Placements(catalog)
                                .refusal(
                                        TableCreation.policyOf(table).orElseThrow(),
                                        declarations.placement(create.options())));
    }

    private Optional<Refusal> creationRefusal(AdminOperation.CreateTable create) {
        return TableCreation.refusal(catalog, create, NodeStates.takers(catalog).size())
                .or(() -> new Placements(catalog).localQuorumRefusal(create.policy()));
    }

    /// If the same job is running already, it is the answer.
    private Optional<? extends NodeOutcome> jobAnswer(Work work) {
        Optional<JobEntry> same = JobCreation.running(catalog, work);
        if (same.isEmpty()) return JobCreation.refusal(catalog, work, alive);
        if (!same.get().nodeLost() && !alive.test(work.node())) return Optional.empty();
        Bytes value = JobEntryCodec.INSTANCE.encode(same.get());
        Row row = new Row(CatalogKeys.job(same.get().id()), value, HybridTime.ZERO);
        return Optional.of(doneAlready(List.of(row)));
    }

    private NodeOutcome doneAlready(List<Row> rows) {
        return new Outcome.Done(
                new Result.Rows(rows, Bytes.EMPTY),
                ShardId.SYSTEM,
                ReadPosition.atIndex(catalog.version(), HybridTime.ZERO),
                HybridTime.ZERO);
    }

    /// The nodes that are not considered dead. Others are added only to reach the number of
    /// replicas: a shard that is placed on two dead nodes and a live one would never serve.
    private List<NodeId> nodesForNewTable(int replicas, Placement placement) {
        var rule = new PlacementRule(Localities.in(catalog.rows()), placement);
        List<NodeId> targets = NodeStates.takers(catalog).stream().filter(rule::allows).toList();
        Predicate<NodeId> dead = node -> liveness.apply(node) == Liveness.DEAD;
        if (!placement.replicasByRegion().isEmpty()) {
            // A region needs its dead nodes only if the live ones are fewer than its count.
            List<NodeId> chosen = new ArrayList<>(targets.stream().filter(dead.negate()).toList());
            for (NodeId node : targets)
                if (dead.test(node) && rule.needsAlso(chosen, node)) chosen.add(node);
            if (chosen.size() >= replicas) return chosen;
        }
        long live = targets.stream().filter(dead.negate()).count();
        return targets.stream()
                .sorted(Comparator.comparing(dead::test))
                .limit(Math.max(live, replicas))
                .toList();
    }

    @Override
    public void answered(
            CurrentTime now, RequestId call, NodeOutcome outcome, Outbox<NoMessage> out) {
        PendingOperation entry = pending.remove(call);
        calls.answered(call);
        if (entry == null) {
            drops.values().forEach(drop -> drop.preparation.answered(call, outcome, now.hybrid()));
            advanceDrops(now, out);
            return;
        }
        if (!(outcome instanceof Outcome.Done done)) {
            finish(entry.tag.id(), outcome, out);
        } else if (done.result() instanceof Result.ConditionFailed failed) {
            retryOrRefuse(now, entry, failed, logIndex(done), out);
        } else {
            for (Mutation mutation : entry.written)
                catalog.updateFromAnswer(mutation.key(), value(mutation), logIndex(done));
            finish(entry.tag.id(), success(entry.operation, done), out);
        }
    }

    private static long logIndex(Outcome.Done done) {
        return done.position().position().index();
    }

    private static Optional<Bytes> value(Mutation mutation) {
        return mutation instanceof Mutation.Put put ? Optional.of(put.value()) : Optional.empty();
    }

    private static Refusal catalogNotLoaded() {
        return new Refusal(
                ErrorCode.NO_LEADER, "this node has not read the catalog yet; try again soon");
    }

    /// The catalog differs from what this node knew. Tries again with the new state, if the
    /// operation is still possible.
    private void retryOrRefuse(
            CurrentTime now,
            PendingOperation entry,
            Result.ConditionFailed failed,
            long at,
            Outbox<NoMessage> out) {
        Optional<Bytes> actual = failed.actual().stream().map(Row::value).findFirst();
        catalog.updateFromAnswer(failed.key(), actual, at);
        Optional<Refusal> refused =
                failed.key().equals(CatalogKeys.CLUSTER_VERSION)
                        ? Optional.of(catalogNotLoaded())
                        : entry.operation.refusalAfterChange(failed.key(), actual);
        if (refused.isPresent()) finish(entry.tag.id(), refused.get(), out);
        else start(now, entry.tag, entry.requested, entry.fields, entry.attempts + 1, out);
    }

    private static NodeOutcome success(ClusterOperation operation, Outcome.Done done) {
        if (operation.refusalIfUnchanged().isPresent()) return operation.refusalIfUnchanged().get();
        Row row = new Row(operation.key(), operation.value(), done.stamp());
        return new Outcome.Done(
                new Result.Rows(List.of(row), Bytes.EMPTY),
                done.shard(),
                done.position(),
                done.stamp());
    }

    /// Keeps outcomes that will never change, so that a late copy of a refused request is not
    /// carried out after all.
    private void finish(RequestId id, NodeOutcome outcome, Outbox<NoMessage> out) {
        boolean settled =
                outcome instanceof Outcome.Done
                        || (outcome instanceof Refusal refused
                                && refused.code().retry() != ErrorCode.Retry.SAFE);
        if (settled) completed.put(id, outcome);
        if (completed.size() > MAX_COMPLETED)
            completed.remove(completed.keySet().iterator().next());
        out.reply(id, outcome);
    }

    @Override
    public ActorStatus status() {
        return new ActorStatus(
                pending.isEmpty() ? "idle" : "changing",
                0,
                0,
                catalog.version(),
                0,
                NodeId.NONE,
                "under_way=" + pending.size());
    }

    @Override
    public void checkInvariants() {}
}
