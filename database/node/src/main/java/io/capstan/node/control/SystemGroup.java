package io.capstan.node.control;

import io.capstan.core.catalog.SystemGroupSize;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.MemberChange;
import io.capstan.core.request.Mutation;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.actor.Liveness;
import io.capstan.node.catalog.BootstrapRows;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.catalog.TableRows;
import io.capstan.node.control.job.NodeStates;
import io.capstan.node.control.job.ReplicaMove;
import io.capstan.placement.PlacementRule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Works out the member change that brings the system group to the size of its cluster
/// ([SystemGroupSize]). `self` leads the group. `aliveFor`: for how long it has not considered a
/// node dead.
///
/// | nodes | voters | when | next voters |
/// | --- | --- | --- | --- |
/// | n1 n2 n3 | n1 | n2 and n3 have been alive for ten minutes, or a table has three replicas | n1 n2 n3 |
/// | n1 … n5 | n1 n2 n3 | the same for n4 and n5, and five replicas | n1 … n5 |
/// | n1 … n5 | n1 … n5 | n2 is being removed | n1 n3 n4 |
/// | n1 … n6 | n1 … n5 | n2 is being removed | no change here: its job moves the replica to n6 |
/// | n1 n2 | n1 n2 | at once | n1 |
///
/// Invariants
/// 1. One change leads from size to size, so that the group never rests at two voters, which need
///    both nodes.
/// 2. Silence never shrinks the group; only removing or draining a node does.
record SystemGroup(
        Catalog catalog,
        NodeId self,
        Function<NodeId, Liveness> liveness,
        Function<NodeId, Duration> aliveFor) {

    /// A node that is only tried out, and then stopped without `node remove`, should not have
    /// become a voter.
    static final Duration NEWCOMER_WAIT = Duration.ofMinutes(10);

    /// Whether the group keeps its size without this node, so that another one must take its vote.
    static boolean needsSuccessor(Catalog catalog, NodeId leaving) {
        List<NodeId> voters = voters(shard(catalog));
        return voters.contains(leaving)
                && voters.size() <= NodeStates.systemSizeWithout(catalog, leaving);
    }

    private static ShardDescriptor shard(Catalog catalog) {
        return catalog.shard(ShardId.SYSTEM).orElseThrow();
    }

    ShardDescriptor shard() {
        return shard(catalog);
    }

    /// Whether nothing can become due without a change of the catalog.
    boolean isSettled() {
        int voters = voters().size();
        return voters >= fullSize()
                && voters != 2
                && shard().members().stream().noneMatch(this::isTemporaryLearner)
                && tableRow().isEmpty();
    }

    /// Whether the group is on its way to the size that a table with so many replicas asks for.
    boolean isGrowingFor(int replicas) {
        return shard().configuration().isJoint()
                || (voters().size() < SystemGroupSize.forNodes(replicas) && grown().isPresent());
    }

    /// Empty if there is nothing to change now.
    Optional<AdminOperation.ChangeMembers> change() {
        if (shard().configuration().isJoint()) return Optional.empty();
        List<NodeId> voters = voters();
        if (voters.stream().anyMatch(this::isLeaving))
            return voters.size() > fullSize() ? toVoters(shrunk(fullSize())) : Optional.empty();
        return toVoters(grown().or(() -> voters.size() == 2 ? shrunk(1) : Optional.empty()))
                .or(() -> removal(this::isUseless));
    }

    /// Gives up the learners, which do not catch up: the next attempt has other ids, and other
    /// nodes if there are any.
    Optional<AdminOperation.ChangeMembers> removalOfLearners() {
        return removal(_ -> true);
    }

    /// The system table's row with the group's present size; empty if it has that size already.
    Optional<Mutation> tableRow() {
        int voters = shard().configuration().voters().size();
        return catalog.table(TableId.SYSTEM)
                .filter(table -> table.policy().replicas() != voters)
                .map(table -> TableRows.put(catalog, BootstrapRows.systemTable(voters)));
    }

    private Optional<AdminOperation.ChangeMembers> toVoters(Optional<List<NodeId>> nodes) {
        return nodes.map(voters -> ShardResize.toVoters(shard(), voters));
    }

    private Optional<List<NodeId>> grown() {
        List<NodeId> voters = voters();
        for (int size : SystemGroupSize.DESCENDING) {
            if (size <= voters.size() || size > fullSize()) continue;
            boolean urgent = size <= mostReplicas() || voters.size() == size - 1;
            Stream<NodeId> ready =
                    newcomers().stream().filter(node -> urgent || hasWaitedEnough(node));
            List<NodeId> grown = rule().choose(voters, ready.toList(), size);
            if (grown.size() == size) return Optional.of(grown);
        }
        return Optional.empty();
    }

    /// A learner shows that the wait was over, perhaps under another leader.
    private boolean hasWaitedEnough(NodeId node) {
        return isLearnerOn(node) || aliveFor.apply(node).compareTo(NEWCOMER_WAIT) >= 0;
    }

    /// Empty unless most of the new voters are alive: the change could not be committed, and
    /// nothing after it.
    private Optional<List<NodeId>> shrunk(int size) {
        List<NodeId> staying =
                Stream.concat(voters().stream(), newcomers().stream())
                        .filter(node -> !isLeaving(node))
                        .sorted(
                                Comparator.comparing((NodeId node) -> !isAlive(node))
                                        .thenComparing(node -> !node.equals(self)))
                        .toList();
        List<NodeId> alive = staying.stream().filter(this::isAlive).toList();
        List<NodeId> kept =
                alive.size() < size
                        ? staying.stream().limit(size).toList()
                        : rule().choose(List.of(), alive, size);
        boolean serves = 2 * kept.stream().filter(this::isAlive).count() > size;
        return kept.size() == size && serves ? Optional.of(kept) : Optional.empty();
    }

    /// The live nodes that could become voters; first those that have begun to catch up.
    private List<NodeId> newcomers() {
        List<NodeId> nodes =
                new ArrayList<>(ReplicaPlacement.candidates(catalog, this::isAlive, NodeId.NONE));
        nodes.removeAll(voters());
        Collections.rotate(nodes, (int) shard().epoch());
        nodes.sort(Comparator.comparing(node -> !isLearnerOn(node)));
        return nodes;
    }

    private Optional<AdminOperation.ChangeMembers> removal(Predicate<NodeId> ofNode) {
        List<MemberChange> removals =
                shard().members().stream()
                        .filter(member -> isTemporaryLearner(member) && ofNode.test(member.node()))
                        .<MemberChange>map(member -> new MemberChange.Remove(member.replica()))
                        .toList();
        return removals.isEmpty() || shard().configuration().isJoint()
                ? Optional.empty()
                : Optional.of(new AdminOperation.ChangeMembers(shard().epoch(), removals));
    }

    /// A learner that was added by hand stays with its node. One beside a voter on the same node
    /// belongs to a [ReplicaReplacement].
    private boolean isTemporaryLearner(Member member) {
        if (!shard().configuration().isLearner(member.replica())) return false;
        return isLeaving(member.node())
                || (ReplicaMove.isUnfinishedLearner(shard(), member)
                        && !voters().contains(member.node()));
    }

    private boolean isUseless(NodeId learner) {
        return isLeaving(learner)
                || liveness.apply(learner) == Liveness.DEAD
                || voters().size() >= fullSize();
    }

    private boolean isLearnerOn(NodeId node) {
        return shard().members().stream()
                .anyMatch(member -> member.node().equals(node) && isTemporaryLearner(member));
    }

    private PlacementRule rule() {
        return PlacementRule.in(catalog.rows(), TableId.SYSTEM);
    }

    private int mostReplicas() {
        return catalog.tables().stream()
                .map(TableEntry::id)
                .filter(table -> !table.equals(TableId.SYSTEM))
                .mapToInt(this::votersWantedBy)
                .max()
                .orElse(0);
    }

    /// A table whose leaders the group appoints survives no more failures than the group.
    private int votersWantedBy(TableId table) {
        int replicas = catalog.replicaPolicy(table).orElseThrow().replicas();
        return catalog.guarantees(table)
                .filter(its -> TableProtocol.of(its.policy()).has(Trait.EPOCHS))
                .map(its -> Math.max(replicas, 2 * its.writeFaultTolerance() + 1))
                .orElse(replicas);
    }

    private int fullSize() {
        return NodeStates.systemSizeWithout(catalog, NodeId.NONE);
    }

    private List<NodeId> voters() {
        return voters(shard());
    }

    private static List<NodeId> voters(ShardDescriptor shard) {
        return shard.members().stream()
                .filter(member -> shard.configuration().voters().contains(member.replica()))
                .map(Member::node)
                .toList();
    }

    private boolean isLeaving(NodeId node) {
        return NodeStates.isLeaving(catalog, node)
                || (NodeStates.isDrained(catalog, node) && fullSize() > 1);
    }

    private boolean isAlive(NodeId node) {
        return liveness.apply(node) == Liveness.ALIVE;
    }
}
