package io.capstan.sim.byzantine;

import io.capstan.core.attest.Statement;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.random.Randomness;
import io.capstan.kernel.trace.CoverageMark;
import io.capstan.node.host.NodeStatus;
import io.capstan.node.keys.Accusation;
import io.capstan.sim.fault.Fault;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sim.invariant.ViolationCollector;
import io.capstan.sim.workload.SimClient;
import io.capstan.sim.world.SimNode;
import io.capstan.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;

/// Chooses the lying nodes of a run, and gives its clients their keys.
///
/// The same f places lie in all faults of a run, because what a liar has said once can do harm at
/// any later time. [FaultKind#COLLUDE] takes one place more: it is the negative control.
///
/// Law: no honest node accuses an honest replica.
public final class Liars {
    /// What a run with liars can come to.
    public enum Mark implements CoverageMark {
        /// f+1 honest nodes accuse the same liar, which is when `status` names it.
        LIAR_NAMED
    }

    private static final long CHECK_NANOS = 500_000_000L;

    /// Every so many clients, one has no key, like the released ones.
    private static final int CLIENTS_PER_KEYLESS = 3;

    private final World world;
    private final ViolationCollector violations;
    private final Consumer<CoverageMark> marks;
    private final List<List<SimClient>> clientGroups;
    private final KnownKeys keys;
    private final Set<NodeId> named = new TreeSet<>();
    private final List<Integer> places = new ArrayList<>();
    private final Map<NodeId, Liar> liars = new TreeMap<>();
    private int tolerated = Integer.MAX_VALUE;
    private boolean areTooMany;

    public Liars(
            World world,
            ViolationCollector violations,
            Consumer<CoverageMark> marks,
            List<List<SimClient>> clientGroups) {
        this.clientGroups = clientGroups;
        this.marks = marks;
        this.world = world;
        this.violations = violations;
        keys = new KnownKeys(world);
    }

    /// Does nothing unless the table tolerates lies.
    public void addTable(TableId table, TablePolicy policy) {
        if (!policy.has(Trait.BYZANTINE)) return;
        tolerated = Math.min(tolerated, Statement.quorum(policy.replicas()) - 1);
        // A client needs several contacts to learn of new members, also when founders are replaced.
        world.letClientsFollowPlaces();
        for (List<SimClient> clients : clientGroups)
            for (int i = 0; i < clients.size(); i++)
                if (i % CLIENTS_PER_KEYLESS != CLIENTS_PER_KEYLESS - 1)
                    clients.get(i)
                            .requireAttestations(
                                    table, policy.replicas(), keys.entropyOf(clients.get(i)));
    }

    /// The tables will at times have this many replicas, and may then tolerate fewer liars.
    public void tablesAreAlteredTo(int replicas) {
        if (tolerated != Integer.MAX_VALUE)
            tolerated = Math.min(tolerated, Statement.quorum(replicas) - 1);
    }

    public void inject(Fault fault) {
        if (tolerated == Integer.MAX_VALUE) return;
        Randomness random = new Randomness(fault.parameter());
        if (places.isEmpty()) checkAccusations();
        areTooMany |= fault.kind() == FaultKind.COLLUDE;
        while (places.size() < tolerated + (areTooMany ? 1 : 0)) places.add(choose(random));
        world.logEvent(0, "begins: " + fault + " in places " + places);
        for (int place : places) {
            SimNode node = world.node(place);
            if (!node.isUp()) continue;
            liars.computeIfAbsent(
                            node.id(),
                            _ -> new Liar(world, node, keys, random.stream("liar" + place)))
                    .begin(fault, places.stream().map(each -> world.node(each).id()).toList());
        }
    }

    /// The replicas of one liar that could become primaries.
    public List<NodeStatus.ReplicaStatus> backups() {
        return places.stream()
                .limit(1)
                .flatMap(place -> Liar.replicasOf(world.node(place)).stream())
                .filter(replica -> !replica.status().isLeader())
                .toList();
    }

    /// Mostly a primary, which can do the most harm.
    private int choose(Randomness random) {
        List<SimNode> honest =
                world.nodes().stream().filter(node -> !places.contains(node.place())).toList();
        List<SimNode> holders =
                honest.stream().filter(node -> !Liar.replicasOf(node).isEmpty()).toList();
        List<SimNode> primaries =
                holders.stream()
                        .filter(node ->
                                Liar.replicasOf(node).stream()
                                        .anyMatch(its -> its.status().isLeader()))
                        .toList();
        if (!primaries.isEmpty() && random.chance(0.7)) return random.pick(primaries).place();
        return random.pick(holders.isEmpty() ? honest : holders).place();
    }

    private void checkAccusations() {
        if (areTooMany) return;
        for (SimNode node : world.nodes())
            for (Accusation each : accusationsOf(node))
                if (!liars.containsKey(each.liar()))
                    violations.report(
                            ViolationCollector.ACCUSATION,
                            node.name()
                                    + " says that the honest replica of "
                                    + each.shard()
                                    + " on "
                                    + each.liar()
                                    + " "
                                    + each.lie().description());
        for (NodeId liar : liars.keySet())
            if (honestWitnesses(liar) > tolerated && named.add(liar)) marks.accept(Mark.LIAR_NAMED);
        world.scheduler().at(world.now() + CHECK_NANOS, this::checkAccusations);
    }

    private long honestWitnesses(NodeId liar) {
        return world.nodes().stream()
                .filter(node -> !places.contains(node.place()))
                .filter(node ->
                        accusationsOf(node).stream().anyMatch(its -> its.liar().equals(liar)))
                .count();
    }

    private static List<Accusation> accusationsOf(SimNode node) {
        return node.status().map(NodeStatus::accusations).orElse(List.of());
    }
}
