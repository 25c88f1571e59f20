package io.capstan.node.control;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.PolicyChangeCodec;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.id.NodeId;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Mutation;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.ShardDescriptorCodec;
import io.capstan.kernel.members.MembershipTransition;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.SystemTableRequests;
import io.capstan.node.catalog.TableRows;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The next write to the system table for a running [PolicyChange]: other members for some
/// leaderless shards, or the next stage. A pure function of the catalog, so any node can continue.
record PolicyChangeStep(
        Catalog catalog, PolicyChange change, ShardResize resize, Predicate<NodeId> alive) {
    /// The most rows of shards in one write; the others follow in later ones.
    private static final int MAX_SHARDS = 64;

    /// Empty while the change waits for nodes or shards.
    List<Mutation> mutations(HybridTime now) {
        if (isStageComplete()) return begin(change.next(now));
        if (TableProtocol.of(change.to()).has(Trait.LEADER_CHANGES_MEMBERS)) return List.of();
        return nextDescriptors()
                .limit(MAX_SHARDS)
                .<Mutation>map(shard ->
                        new Mutation.Put(
                                CatalogKeys.shard(shard.shard()),
                                ShardDescriptorCodec.INSTANCE.encode(shard)))
                .toList();
    }

    /// The written rows, the table and its change are as they were read, and no job has begun to
    /// empty a node.
    List<Condition> conditions(List<Mutation> mutations) {
        return Stream.concat(
                        Stream.of(
                                CatalogKeys.table(name()),
                                CatalogKeys.policyChange(change.table()),
                                CatalogKeys.NEXT_JOB),
                        mutations.stream().map(Mutation::key))
                .distinct()
                .map(key -> SystemTableRequests.unchanged(catalog, key))
                .toList();
    }

    /// Whether the change must wait for this node while it is down. A new `version_age` alone need
    /// not: the replica of a log records itself how far it has removed versions. A leaderless one
    /// does not, and could forget deletions that others rely on.
    static boolean needs(Catalog catalog, PolicyChange change, NodeId node) {
        Map<String, String> from = PolicyOptions.toOptions(change.from());
        Map<String, String> to = PolicyOptions.toOptions(change.to());
        from.remove("version_age");
        to.remove("version_age");
        if (!from.equals(to) || catalog.clusterVersion() < Feature.GC_HORIZON.since()) return true;
        return !TableProtocol.of(change.to()).has(Trait.ONE_ORDER)
                && catalog.shardsOf(change.table()).values().stream()
                        .anyMatch(shard -> shard.replicaOn(node).isPresent());
    }

    private boolean isStageComplete() {
        if (change.needsConfirmation())
            return catalog.nodes().stream()
                    .allMatch(node ->
                            catalog.confirmedBy(node.id()).contains(change)
                                    || (!alive.test(node.id())
                                            && !needs(catalog, change, node.id())));
        boolean trimsLater =
                change.stage() == PolicyChange.Stage.RESIZE
                        && !TableProtocol.of(change.to()).has(Trait.LEADER_CHANGES_MEMBERS)
                        && !grows();
        return shards().allMatch(shard ->
                resize.hasSize(shard) && (trimsLater || !shard.configuration().isJoint()));
    }

    private Stream<ShardDescriptor> nextDescriptors() {
        return switch (change.stage()) {
            case RESIZE -> {
                long filling = shards().filter(shard -> shard.configuration().isJoint()).count();
                yield shards().flatMap(shard -> resize.ofLeaderless(shard).stream())
                        .limit(
                                grows()
                                        ? Math.max(0, MemberChanges.MAX_MOVES - filling)
                                        : MAX_SHARDS);
            }
            // A replacement that is still catching up needs the members that leave.
            case TRIM ->
                    shards().filter(shard ->
                                    shard.configuration()
                                            .outgoing()
                                            .containsAll(shard.configuration().voters()))
                            .map(MembershipTransition::completeShrinking);
            case PREPARE, COMPARE, PUBLISH, DONE -> Stream.empty();
        };
    }

    private List<Mutation> begin(PolicyChange next) {
        Mutation stage =
                new Mutation.Put(
                        CatalogKeys.policyChange(next.table()),
                        PolicyChangeCodec.INSTANCE.encode(next));
        if (next.stage() != PolicyChange.Stage.PUBLISH) return List.of(stage);
        TableEntry table = new TableEntry(next.table(), name(), next.to());
        Bytes mark = CatalogKeys.commitWait(name());
        return List.of(
                stage,
                TableRows.replace(catalog, name(), table),
                next.to().commitWait()
                        ? new Mutation.Put(mark, Bytes.EMPTY)
                        : new Mutation.Delete(mark));
    }

    private boolean grows() {
        return change.to().replicas() > change.from().replicas();
    }

    private Stream<ShardDescriptor> shards() {
        return catalog.shardsOf(change.table()).values().stream();
    }

    private String name() {
        return catalog.table(change.table()).orElseThrow().name();
    }
}
