package io.capstan.replication.pbft;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.kernel.actor.ActorAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// The members that a replica listens to, itself included, and the counting of their votes.
///
/// A new replica knows no members, and those of one that has long been down may all be gone. Such a
/// replica believes the voters that the catalog names: its *witnesses*.
final class Peers {
    private final ActorAddress own;
    private final SortedMap<ReplicaId, Peer> all = new TreeMap<>();
    private final Peer self;
    private List<Peer> others = List.of();
    private Members members;
    private Members witnesses;
    private Peer[] voterPeers = {};
    private Peer[] witnessPeers = {};
    private boolean isVoter;

    Peers(ActorAddress own, ShardDescriptor descriptor) {
        this.own = own;
        members = Members.of(descriptor);
        witnesses = members;
        self = new Peer(own, true);
        all.put(own.replica(), self);
        update();
    }

    Members members() {
        return members;
    }

    Members witnesses() {
        return witnesses;
    }

    void enterEpoch(ShardDescriptor descriptor) {
        members = Members.of(descriptor);
        if (witnesses.epoch() <= members.epoch()) witnesses = members;
        update();
    }

    void catalogNames(ShardDescriptor descriptor) {
        if (descriptor.epoch() <= witnesses.epoch()) return;
        witnesses = Members.of(descriptor);
        update();
    }

    private void update() {
        Set<ReplicaId> known = new TreeSet<>(List.of(own.replica()));
        for (Members each : List.of(members, witnesses)) {
            for (Member member : each.descriptor().members()) {
                known.add(member.replica());
                all.computeIfAbsent(
                        member.replica(),
                        id -> new Peer(new ActorAddress(member.node(), own.shard(), id), false));
            }
        }
        all.keySet().retainAll(known);
        others = all.values().stream().filter(peer -> !peer.isSelf).toList();
        voterPeers = votersOf(members);
        witnessPeers = votersOf(witnesses);
        isVoter = members.isVoter(own.replica());
    }

    private Peer[] votersOf(Members of) {
        return of.voters().stream().map(all::get).filter(Objects::nonNull).toArray(Peer[]::new);
    }

    boolean isVoter() {
        return isVoter;
    }

    /// Null as long as the replica knows no members.
    @Nullable Peer primaryOf(long view) {
        return voterPeers.length == 0 ? null : voterPeers[members.placeOfPrimary(view)];
    }

    Peer self() {
        return self;
    }

    @Nullable Peer of(ReplicaId replica) {
        return all.get(replica);
    }

    /// Null unless the replica is a member, and on this node.
    @Nullable Peer at(ActorAddress address) {
        Peer peer = all.get(address.replica());
        return peer != null && peer.address.equals(address) ? peer : null;
    }

    @Nullable Peer voterOn(NodeId node) {
        for (Peer peer : voterPeers) if (peer.address.node().equals(node)) return peer;
        return null;
    }

    List<Peer> others() {

        return others;
    }

    List<Peer> otherVoters() {
        return withoutSelf(voterPeers);
    }

    List<Peer> otherWitnesses() {
        return withoutSelf(witnessPeers);
    }

    private static List<Peer> withoutSelf(Peer[] peers) {
        List<Peer> others = new ArrayList<>(peers.length);
        for (Peer peer : peers) if (!peer.isSelf) others.add(peer);
        return others;
    }

    int countVoters(Predicate<Peer> matches) {
        return count(voterPeers, matches);
    }

    int countWitnesses(Predicate<Peer> matches) {
        return count(witnessPeers, matches);
    }

    /// Among the voters of another epoch.
    int count(Members of, Predicate<Peer> matches) {
        return count(votersOf(of), matches);
    }

    private static int count(Peer[] peers, Predicate<Peer> matches) {
        int count = 0;
        for (Peer peer : peers) if (matches.test(peer)) count++;
        return count;
    }

    boolean hasQuorum(Predicate<Peer> matches) {
        return countVoters(matches) >= members.quorum();
    }

    /// Whether an honest witness is among those that match.
    boolean isWitnessed(Predicate<Peer> matches) {
        return countWitnesses(matches) >= witnesses.weakQuorum();
    }

    /// The highest value that `needed` voters reach; -1 if there are not so many.
    long reachedBy(int needed, ToLongFunction<Peer> value) {
        return reachedBy(needed, voterPeers, value);
    }

    private static long reachedBy(int needed, Peer[] peers, ToLongFunction<Peer> value) {
        long[] values = new long[peers.length];
        for (int i = 0; i < values.length; i++) values[i] = value.applyAsLong(peers[i]);
        Arrays.sort(values);
        return needed > values.length ? -1 : values[values.length - needed];
    }

    /// A sequence number that an honest replica has committed.
    long witnessedCommit() {
        return reachedBy(witnesses.weakQuorum(), witnessPeers, Peer::committed);
    }
}
