package io.capstan.node.recovery;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.BoundsVersion;
import io.capstan.core.consistency.TableProtocol;
import io.capstan.core.consistency.Trait;
import io.capstan.core.format.Feature;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardChange;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.members.MembershipTransition;
import io.capstan.node.catalog.Catalog;
import io.capstan.node.control.job.ReplicaMove;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/// Chooses the shards of each table from the survivors' copies.
///
/// In a table with a log, every key goes to the newest copy that has it. Copies may be from before
/// and after a split or merge, so one may give only a part of its range:
///
/// | copies, newest first | shards |
/// | --- | --- |
/// | n1: s2 `a..m`, s3 `m..z`; n2: s2 `a..z` | s2 and s3 on n1 |
/// | n1: s3 `m..z`; n2: s2 `a..z` | s3 on n1; s2 on n2, narrowed to `a..m` |
/// | n1: s2 `a..m`; n2: s2 `a..z` | s2 on n1; a new shard `m..z` on n2 |
/// | n1: s2 `a..z` after a merge, s3 `m..z` frozen | s2 |
/// | n1: s2 `a..m` | s2; a new, empty shard `m..z` |
///
/// Invariant: the shards of a table cover all keys, each once.
final class ShardChoice {
    /// More splits and merges of one shard, or changes of its members, than the lost nodes are
    /// likely to have made unseen. Clients may remember those epochs.
    private static final int SKIPPED_VERSIONS = 100;

    private final Catalog catalog;
    private final List<NodeId> survivors;
    private final Map<NodeId, SortedMap<ShardId, List<KeyRange>>> damage;
    private final List<ShardCopy> copies;
    private long nextShard;

    ShardChoice(
            Catalog catalog,
            List<NodeId> survivors,
            Map<NodeId, SortedMap<ShardId, List<KeyRange>>> damage,
            List<ShardCopy> copies,
            long firstFreeShard) {
        this.catalog = catalog;
        this.survivors = survivors;
        this.damage = damage;
        this.copies = copies;
        nextShard = firstFreeShard;
    }

    long nextShard() {
        return nextShard;
    }

    /// In the order of their keys.
    List<RecoveredShard> of(TableEntry table) {
        List<ShardCopy> own = copiesOf(table.id());
        if (TableProtocol.of(table.policy()).has(Trait.IN_MEMORY)) return withLog(table, List.of());
        if (TableProtocol.of(table.policy()).has(Trait.ONE_ORDER)) return withLog(table, own);
        if (!catalog.hasAllShards(table.id()))
            throw new RecoveryException(
                    "no survivor knows all shards of table '"
                            + table.name()
                            + "'; restore a backup into a new cluster");
        return catalog.shardsOf(table.id()).values().stream()
                .map(row -> leaderless(row, own))
                .toList();
    }

    ShardDescriptor systemShard(NodeId node) {
        ShardDescriptor old = catalog.shard(ShardId.SYSTEM).orElseThrow();
        long epoch = nextEpoch(TableId.SYSTEM, false);
        return alone(ShardId.SYSTEM, old.table(), old.partitioning(), old.range(), epoch, node);
    }

    private List<ShardCopy> copiesOf(TableId table) {
        return copies.stream().filter(copy -> copy.descriptor().table().equals(table)).toList();
    }

    /// With a new [BoundsVersion], no session waits for a position that only the lost nodes had.
    private long nextEpoch(TableId table, boolean newBounds) {
        long epoch =
                Stream.concat(
                                catalog.shardsOf(table).values().stream(),
                                copiesOf(table).stream().map(ShardCopy::descriptor))
                        .mapToLong(ShardDescriptor::epoch)
                        .max()
                        .orElse(1);
        if (!newBounds)
            return epoch
                    + Math.clamp((ShardChange.nextEpoch(epoch) - epoch) / 2, 1, SKIPPED_VERSIONS);
        for (int i = 0; i < SKIPPED_VERSIONS; i++) epoch = ShardChange.nextEpoch(epoch);
        return epoch;
    }

    private List<RecoveredShard> withLog(TableEntry table, List<ShardCopy> own) {
        long epoch = nextEpoch(table.id(), catalog.clusterVersion() >= Feature.SPLITS.since());
        Partitioning partitioning = table.policy().partitioning();
        SortedMap<Bytes, RecoveredShard> chosen = new TreeMap<>();
        for (ShardCopy copy : newestFirst(own)) {
            KeyRange whole = copy.descriptor().range();
            for (KeyRange part : uncovered(whole, chosen.values())) {
                ShardId id =
                        part.from().equals(whole.from()) ? copy.shard() : new ShardId(nextShard++);
                boolean complete = part.equals(whole) && hasAllWrites(copy, own);
                chosen.put(
                        part.from(),
                        new RecoveredShard(
                                alone(
                                        id,
                                        table.id(),
                                        partitioning,
                                        part,
                                        epoch,
                                        copy.member().node()),
                                Optional.of(copy),
                                complete
                                        ? RecoveredShard.Loss.NONE
                                        : RecoveredShard.Loss.LATEST_WRITES,
                                unreliableRows(copy)));
            }
        }
        for (KeyRange gap : uncovered(KeyRange.ALL, chosen.values())) {
            ShardId id = new ShardId(nextShard++);
            chosen.put(gap.from(), empty(alone(id, table.id(), partitioning, gap, 1, nodeFor(id))));
        }
        return List.copyOf(chosen.values());
    }

    /// The bounds version of a key rises with every split and merge. Within one version, Raft's
    /// order of logs applies (thesis 3.6.1), but a whole state goes before one with holes.
    private List<ShardCopy> newestFirst(List<ShardCopy> own) {
        return own.stream()
                .sorted(
                        Comparator.comparing((ShardCopy copy) ->
                                        copy.boundsChanges().isEmpty()
                                                || own.stream().noneMatch(copy::isRefutedBy))
                                .thenComparingLong(copy -> BoundsVersion.of(copy.descriptor()))
                                .thenComparing(copy -> unreliableRows(copy).isEmpty())
                                .thenComparingLong(ShardCopy::term)
                                .thenComparingLong(ShardCopy::index)
                                .reversed())
                .toList();
    }

    /// Whether the voters without an intact copy are too few to have committed anything.
    private boolean hasAllWrites(ShardCopy copy, List<ShardCopy> own) {
        ShardDescriptor shard = copy.descriptor();
        List<NodeId> witnesses =
                own.stream()
                        .filter(other ->
                                other.shard().equals(copy.shard())
                                        && other.intact()
                                        && (unreliableRows(other).isEmpty()
                                                || (other.term() <= copy.term()
                                                        && other.index() <= copy.index()))
                                        && shard.members().contains(other.member()))
                        .map(other -> other.member().node())
                        .toList();
        return catalog.shard(copy.shard()).equals(Optional.of(shard))
                && !shard.configuration().isJoint()
                && catalog.keepsWritesInNewestLog(shard)
                && !catalog.serves(shard, node -> !witnesses.contains(node));
    }

    /// The parts of `range` outside `taken`, which are in the order of their keys.
    private static List<KeyRange> uncovered(KeyRange range, Collection<RecoveredShard> taken) {
        List<KeyRange> parts = new ArrayList<>();
        Bytes from = range.from();
        for (RecoveredShard shard : taken) {
            KeyRange other = shard.row().range();
            if (!isBefore(other.from(), range.until())) break;
            if (!isBefore(from, other.until())) continue;
            if (from.compareTo(other.from()) < 0) parts.add(new KeyRange(from, other.from()));
            if (other.until().isEmpty()) return parts;
            from = other.until();
        }
        if (isBefore(from, range.until())) parts.add(new KeyRange(from, range.until()));
        return parts;
    }

    private static boolean isBefore(Bytes key, Bytes until) {
        return until.isEmpty() || key.compareTo(until) < 0;
    }

    /// A leaderless shard keeps its members: the cluster replaces those on removed nodes by itself,
    /// and the new ones copy the rows of all survivors.
    private RecoveredShard leaderless(ShardDescriptor published, List<ShardCopy> own) {
        List<ShardCopy> its =
                own.stream().filter(copy -> copy.shard().equals(published.shard())).toList();
        ShardDescriptor row =
                its.stream()
                        .map(ShardCopy::descriptor)
                        .reduce(
                                published,
                                (one, other) -> other.epoch() > one.epoch() ? other : one);
        SortedSet<ReplicaId> holders = MembershipTransition.caughtUpReplicas(row);
        List<ShardCopy> sources =
                its.stream().filter(copy -> holders.contains(copy.member().replica())).toList();
        if (sources.isEmpty()) return empty(emptyLeaderless(row));

        List<ShardCopy> whole =
                sources.stream().filter(copy -> !isDamaged(row, copy.member())).toList();
        Optional<ShardCopy> standIn =
                whole.isEmpty() ? Optional.of(newestFirst(sources).getFirst()) : Optional.empty();
        boolean complete =
                standIn.map(copy -> copy.intact() && holders.size() == 1)
                        .orElse(
                                whole.size() == holders.size()
                                        && whole.stream().allMatch(ShardCopy::intact));
        return new RecoveredShard(
                withoutDamaged(row, standIn.map(ShardCopy::member)),
                Optional.empty(),
                complete ? RecoveredShard.Loss.NONE : RecoveredShard.Loss.LATEST_WRITES,
                standIn.map(this::unreliableRows).orElse(List.of()));
    }

    /// Each damaged member gets a successor on its node, which inherits its rows and copies those
    /// of the others. That of `standIn` counts as caught up, because no whole replica is left.
    private ShardDescriptor withoutDamaged(ShardDescriptor row, Optional<Member> standIn) {
        List<Member> damaged =
                row.holders().stream().filter(member -> isDamaged(row, member)).toList();
        if (damaged.isEmpty()) return row;
        List<Member> members = new ArrayList<>(row.members());
        SortedSet<ReplicaId> voters = new TreeSet<>(row.configuration().voters());
        SortedSet<ReplicaId> caughtUp = new TreeSet<>(MembershipTransition.caughtUpReplicas(row));
        for (Member old : damaged) {
            ReplicaId next =
                    ReplicaMove.findReplicaId(
                                    row,
                                    old.node(),
                                    id -> !voters.contains(id) && !caughtUp.contains(id))
                            .orElseThrow();
            members.remove(old);
            caughtUp.remove(old.replica());
            if (voters.remove(old.replica())) voters.add(next);
            if (standIn.equals(Optional.of(old))) caughtUp.add(next);
            if (voters.contains(next) || caughtUp.contains(next))
                members.add(new Member(next, old.node()));
        }
        Collections.sort(members);
        return row.withMembers(
                members,
                new Configuration(
                                voters,
                                caughtUp.equals(voters) ? new TreeSet<>() : caughtUp,
                                new TreeSet<>(),
                                new TreeSet<>())
                        .withSpares(row.configuration().spares()));
    }

    private Optional<List<KeyRange>> damageOf(ShardId shard, Member member) {
        return Optional.ofNullable(damage.get(member.node())).map(its -> its.get(shard));
    }

    private boolean isDamaged(ShardDescriptor row, Member member) {
        return damageOf(row.shard(), member).isPresent();
    }

    private List<KeyRange> unreliableRows(ShardCopy copy) {
        return damageOf(copy.shard(), copy.member()).orElse(List.of());
    }

    /// As many voters as before, first on the survivors.
    private ShardDescriptor emptyLeaderless(ShardDescriptor old) {
        List<Member> members = new ArrayList<>();
        Stream.concat(survivors.stream(), old.members().stream().map(Member::node))
                .distinct()
                .limit(old.configuration().voters().size())
                .forEach(node -> members.add(new Member(new ReplicaId(members.size() + 1), node)));
        return new ShardDescriptor(
                new ShardId(nextShard++),
                old.table(),
                old.partitioning(),
                old.range(),
                1,
                members,
                Configuration.ofVoters(members.stream().map(Member::replica).toList()));
    }

    /// `row` is in epoch 1, so its nodes create it like a shard of a new table.
    private static RecoveredShard empty(ShardDescriptor row) {
        return new RecoveredShard(row, Optional.empty(), RecoveredShard.Loss.ALL_ROWS, List.of());
    }

    private NodeId nodeFor(ShardId shard) {
        return survivors.get((int) (shard.value() % survivors.size()));
    }

    /// The replica has an id of the epoch before, which the shard has skipped.
    private static ShardDescriptor alone(
            ShardId id,
            TableId table,
            Partitioning partitioning,
            KeyRange range,
            long epoch,
            NodeId node) {
        var before =
                new ShardDescriptor(
                        id,
                        table,
                        partitioning,
                        range,
                        epoch - 1,
                        List.of(),
                        Configuration.ofVoters(List.of()));
        ReplicaId replica =
                epoch == 1
                        ? new ReplicaId(1)
                        : ReplicaMove.findReplicaId(before, node, _ -> true).orElseThrow();
        return before.withMembers(
                List.of(new Member(replica, node)), Configuration.ofVoters(List.of(replica)));
    }
}
