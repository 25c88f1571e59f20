package io.capstan.replication.paxos;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.quorum.Quorum;
import io.capstan.core.quorum.VoteResult;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/// A quorum in which `needed` of some replicas and groups decide. A group is such a quorum itself.
record ThresholdQuorum(int needed, List<ReplicaId> replicas, List<ThresholdQuorum> groups)
        implements Quorum {
    static ThresholdQuorum ofReplicas(int needed, Collection<ReplicaId> replicas) {
        return new ThresholdQuorum(needed, List.copyOf(replicas), List.of());
    }

    static ThresholdQuorum ofGroups(int needed, List<ThresholdQuorum> groups) {
        return new ThresholdQuorum(needed, List.of(), List.copyOf(groups));
    }

    static ThresholdQuorum both(ThresholdQuorum one, ThresholdQuorum other) {
        return ofGroups(2, List.of(one, other));
    }

    @Override
    public SortedSet<ReplicaId> members() {
        SortedSet<ReplicaId> all = new TreeSet<>(replicas);
        for (ThresholdQuorum group : groups) all.addAll(group.members());
        return all;
    }

    boolean isMetBy(Predicate<ReplicaId> yes) {
        return reached(member -> yes.test(member) ? 1 : 0) > 0;
    }

    @Override
    public VoteResult voteResult(Function<ReplicaId, @Nullable Boolean> answers) {
        if (isMetBy(member -> Objects.requireNonNullElse(answers.apply(member), false)))
            return VoteResult.WON;
        return isMetBy(member -> Objects.requireNonNullElse(answers.apply(member), true))
                ? VoteResult.PENDING
                : VoteResult.LOST;
    }

    @Override
    public long reached(ToLongFunction<ReplicaId> acknowledged) {
        long[] numbers = new long[replicas.size() + groups.size()];
        if (numbers.length == 0) return 0;
        for (int i = 0; i < replicas.size(); i++)
            numbers[i] = acknowledged.applyAsLong(replicas.get(i));
        for (int i = 0; i < groups.size(); i++)
            numbers[replicas.size() + i] = groups.get(i).reached(acknowledged);
        Arrays.sort(numbers);
        return numbers[numbers.length - needed];
    }
}
