package io.capstan.placement.balance;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.random.Randomness;
import io.capstan.core.shard.KeyRange;
import io.capstan.placement.balance.NodeView.State;
import io.capstan.placement.balance.Plan.Amount;
import io.capstan.placement.balance.Plan.NodeShare;
import io.capstan.placement.balance.ShardView.Usage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.stream.IntStream;

/// A cluster that consists only of numbers, and carries out each step at once.
final class ModelCluster {
    static final long MIB = 1L << 20;
    static final long DISK = 1L << 42;

    final Randomness random;
    final List<NodeView> nodes = new ArrayList<>();
    final List<Shard> shards = new ArrayList<>();
    BalanceOptions options = new BalanceOptions(256 * MIB, 2_500, 2_000, Duration.ofMinutes(1));
    Plan.Limits limits = new Plan.Limits(2, 8, 0);

    /// How far each round's figures are off, at most.
    double byteNoise;

    double loadNoise;
    long movedBytes;
    int moves;
    int transfers;
    int rounds;

    private final List<List<Shard>> tables = new ArrayList<>();

    static final class Shard {
        final ShardId id;
        final TableEntry table;
        final List<NodeId> holders;
        NodeId leader;
        long bytes;
        double load;
        boolean busy;
        List<NodeId> pinned = List.of();

        Shard(ShardId id, TableEntry table, List<NodeId> holders) {
            this.id = id;
            this.table = table;
            this.holders = holders;
            leader = table.policy().quorum().isPresent() ? NodeId.NONE : holders.getFirst();
        }
    }

    ModelCluster(int nodeCount, long seed) {
        random = new Randomness(seed);
        join(nodeCount);
    }

    static NodeId node(int number) {
        return new NodeId(number);
    }

    void join(int count) {
        for (int i = 0; i < count; i++) {
            NodeId id = node(nodes.size() + 1);
            nodes.add(new NodeView(id, id.toString(), State.READY, DISK, DISK));
        }
    }

    void set(int number, State state, long freeBytes) {
        nodes.set(number - 1, new NodeView(node(number), "n" + number, state, freeBytes, DISK));
    }

    List<Shard> createTable(int count, DoubleSupplier bytes, DoubleSupplier load) {
        return createTable(TablePolicy.DEFAULT, count, bytes, load);
    }

    /// The shards are placed on nodes that are chosen at random.
    List<Shard> createTable(
            TablePolicy policy, int count, DoubleSupplier bytes, DoubleSupplier load) {
        int number = tables.size() + 1;
        var table = new TableEntry(new TableId(number), "t" + number, policy);
        List<Shard> its = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Set<NodeId> holders = new LinkedHashSet<>();
            while (holders.size() < policy.replicas()) holders.add(random.pick(nodes).id());
            Shard shard = new Shard(new ShardId(shards.size()), table, new ArrayList<>(holders));
            shard.bytes = (long) bytes.getAsDouble();
            shard.load = load.getAsDouble();
            shards.add(shard);
            its.add(shard);
        }
        tables.add(its);
        return its;
    }

    Planner picture() {
        Planner planner = new Planner(nodes, options);
        for (List<Shard> table : tables) {
            planner.beginTable(table.getFirst().table, table.size());
            for (Shard shard : table) planner.add(view(shard));
        }
        return planner;
    }

    private ShardView view(Shard shard) {
        return new ShardView(
                shard.id,
                shard.table,
                KeyRange.ALL,
                shard.holders,
                shard.leader,
                Usage.of(
                        (long) measured((double) shard.bytes, byteNoise),
                        measured(shard.load, loadNoise)),
                shard.busy,
                shard.pinned,
                shard.pinned,
                false,
                Optional.empty());
    }

    private double measured(double value, double noise) {
        return noise == 0 ? value : value * (1 + noise * (2 * random.nextDouble() - 1));
    }

    Plan plan() {
        return picture().plan(limits, rounds);
    }

    /// Returns whether the round had a step.
    boolean round() {
        List<Step> steps = plan().steps();
        rounds++;
        steps.forEach(this::carryOut);
        return !steps.isEmpty();
    }

    /// Runs rounds until three in a row have no step.
    void settle() {
        for (int calm = 0; calm < 3; calm = round() ? 0 : calm + 1)
            assertThat(rounds).as("rounds").isLessThan(1_000);
    }

    private void carryOut(Step step) {
        Shard shard = shards.get((int) step.shard().id().value());
        if (step instanceof Step.MoveReplica move) {
            assertThat(shard.holders).contains(move.from()).doesNotContain(move.to());
            shard.holders.set(shard.holders.indexOf(move.from()), move.to());
            if (shard.leader.equals(move.from())) shard.leader = random.pick(shard.holders);
            movedBytes += shard.bytes;
            moves++;
        } else if (step instanceof Step.TransferLeader transfer) {
            assertThat(shard.holders).contains(transfer.to());
            shard.leader = transfer.to();
            transfers++;
        }
    }

    String placement() {
        return shards.stream()
                .map(shard -> shard.holders.stream().sorted().toList() + " " + shard.leader)
                .toList()
                .toString();
    }

    long storedBytes() {
        return shards.stream().mapToLong(shard -> shard.bytes * shard.holders.size()).sum();
    }

    /// The largest distance of a node from its share, as a part of the share.
    double unevenness(Function<NodeShare, Amount> measure) {
        return plan().shares().stream()
                .map(measure)
                .mapToDouble(amount -> Math.abs(amount.actual() / amount.share() - 1))
                .max()
                .orElseThrow();
    }

    /// How many of these shards each node holds.
    List<Long> replicasOf(List<Shard> some) {
        return IntStream.rangeClosed(1, nodes.size())
                .mapToObj(n -> some.stream().filter(each -> each.holders.contains(node(n))).count())
                .toList();
    }
}
