package io.capstan.replication.log;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.shard.Configuration;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;

/// Computes the next configuration from the current one and a list of changes, or the reason why
/// there is none. Pure functions, independent of logs and leaders.
///
/// A *simple* change adds or removes at most one voter, so that the majorities before and after
/// share a member (thesis 4.1). Any larger change *enters* a joint configuration, in which both
/// majorities decide, and later *leaves* it (thesis 4.3). Changes are applied in order; a change
/// that is already fulfilled has no effect.
public final class ConfigurationChange {
    /// One change of one replica.
    public sealed interface Step {
        ReplicaId replica();

        record AddVoter(ReplicaId replica) implements Step {}

        record AddLearner(ReplicaId replica) implements Step {}

        record Remove(ReplicaId replica) implements Step {}
    }

    /// The result.
    public sealed interface Transition {
        record Next(Configuration configuration) implements Transition {}

        record Impossible(String reason) implements Transition {}
    }

    private final Configuration before;
    private final SortedSet<ReplicaId> voters;
    private final SortedSet<ReplicaId> outgoing;
    private final SortedSet<ReplicaId> learners;
    private final SortedSet<ReplicaId> learnersNext;

    private ConfigurationChange(Configuration before, SortedSet<ReplicaId> outgoing) {
        this.before = before;
        this.voters = new TreeSet<>(before.voters());
        this.outgoing = new TreeSet<>(outgoing);
        this.learners = new TreeSet<>(before.learners());
        this.learnersNext = new TreeSet<>(before.learnersNext());
    }

    public static Transition simple(Configuration before, List<Step> steps) {
        if (before.isJoint())
            return new Transition.Impossible("can't apply simple config change in joint config");
        ConfigurationChange change = new ConfigurationChange(before, new TreeSet<>());
        for (Step step : steps) change.apply(step);
        if (change.voters.isEmpty()) return new Transition.Impossible("removed all voters");
        if (difference(before.voters(), change.voters) > 1)
            return new Transition.Impossible(
                    "more than one voter changed without entering joint config");
        return change.next();
    }

    public static Transition enterJoint(Configuration before, List<Step> steps) {
        if (before.isJoint()) return new Transition.Impossible("config is already joint");
        if (before.voters().isEmpty())
            return new Transition.Impossible("can't make a zero-voter config joint");
        ConfigurationChange change = new ConfigurationChange(before, before.voters());
        for (Step step : steps) change.apply(step);
        if (change.voters.isEmpty()) return new Transition.Impossible("removed all voters");
        return change.next();
    }

    public static Transition leaveJoint(Configuration before) {
        if (!before.isJoint()) return new Transition.Impossible("can't leave a non-joint config");
        ConfigurationChange change = new ConfigurationChange(before, new TreeSet<>());
        change.learners.addAll(change.learnersNext);
        change.learnersNext.clear();
        return change.next();
    }

    /// A simple change if that is safe, otherwise a joint one.
    public static Transition simpleOrJoint(Configuration before, List<Step> steps) {
        Transition simple = simple(before, steps);
        boolean crowded =
                simple instanceof Transition.Impossible && !before.isJoint() && steps.size() > 1;
        return crowded ? enterJoint(before, steps) : simple;
    }

    private void apply(Step step) {
        ReplicaId replica = step.replica();
        if (replica.isNone()) return;
        switch (step) {
            case Step.AddVoter voter -> {
                voters.add(replica);
                learners.remove(replica);
                learnersNext.remove(replica);
            }
            case Step.AddLearner learner -> {
                if (learners.contains(replica)) return;
                remove(replica);
                // A voter of the outgoing half still votes; it becomes a learner when that half is
                // removed.
                if (outgoing.contains(replica)) learnersNext.add(replica);
                else learners.add(replica);
            }
            case Step.Remove gone -> remove(replica);
        }
    }

    private void remove(ReplicaId replica) {
        voters.remove(replica);
        learners.remove(replica);
        learnersNext.remove(replica);
    }

    private Transition next() {
        return new Transition.Next(new Configuration(voters, outgoing, learners, learnersNext));
    }

    private static int difference(SortedSet<ReplicaId> one, SortedSet<ReplicaId> other) {
        int count = 0;
        for (ReplicaId replica : one) if (!other.contains(replica)) count++;
        for (ReplicaId replica : other) if (!one.contains(replica)) count++;
        return count;
    }

    @Override
    public String toString() {
        return before + " -> " + voters;
    }
}
