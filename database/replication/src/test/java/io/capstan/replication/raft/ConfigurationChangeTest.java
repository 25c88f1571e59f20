package io.capstan.replication.raft;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.random.Randomness;
import io.capstan.core.shard.Configuration;
import io.capstan.replication.log.ConfigurationChange;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// `v4` makes replica 4 a voter, `l4` a learner, and `r4` removes it.
final class ConfigurationChangeTest {
    @Test
    void everyChangeEndsWithTheRolesThatWereAskedForAndKeepsMajoritiesOverlapping() {
        Randomness random = new Randomness(1);
        Configuration now = Configuration.ofVoters(TestGroup.ids(1, 3));
        for (int round = 0; round < 2_000; round++) {
            List<String> words =
                    Stream.generate(() ->
                                    random.pick(List.of("v", "l", "r")) + (1 + random.below(5)))
                            .limit(1L + random.below(4))
                            .toList();
            now = change(now, steps(String.join(" ", words)));
        }
    }

    private static Configuration change(
            Configuration before, List<ConfigurationChange.Step> steps) {
        Configuration wanted = applied(before, steps);
        ConfigurationChange.Transition first = ConfigurationChange.simpleOrJoint(before, steps);
        if (wanted.voters().isEmpty()) {
            assertThat(first).isInstanceOf(ConfigurationChange.Transition.Impossible.class);
            return before;
        }
        Configuration next = reached(first);
        long changedVoters =
                TestGroup.ids(1, 5).stream()
                        .filter(id -> before.voters().contains(id) != wanted.voters().contains(id))
                        .count();
        assertThat(next.outgoing()).isEqualTo(changedVoters > 1 ? before.voters() : Set.of());
        assertThat(next.learners()).noneMatch(next.outgoing()::contains);
        assertThat(next.isJoint() ? reached(ConfigurationChange.leaveJoint(next)) : next)
                .isEqualTo(wanted);
        return wanted;
    }

    private static Configuration applied(
            Configuration before, List<ConfigurationChange.Step> steps) {
        var voters = new TreeSet<>(before.voters());
        var learners = new TreeSet<>(before.learners());
        for (ConfigurationChange.Step step : steps) {
            voters.remove(step.replica());
            learners.remove(step.replica());
            if (step instanceof ConfigurationChange.Step.AddVoter) voters.add(step.replica());
            if (step instanceof ConfigurationChange.Step.AddLearner) learners.add(step.replica());
        }
        return new Configuration(voters, new TreeSet<>(), learners, new TreeSet<>());
    }

    private static Configuration reached(ConfigurationChange.Transition transition) {
        return ((ConfigurationChange.Transition.Next) transition).configuration();
    }

    @Test
    void aJointConfigurationCanOnlyBeLeftAndNoOtherCan() {
        Configuration three = Configuration.ofVoters(TestGroup.ids(1, 3));
        Configuration joint = reached(ConfigurationChange.enterJoint(three, steps("v4 l1")));

        assertThat(
                        List.of(
                                ConfigurationChange.simple(joint, steps("l5")),
                                ConfigurationChange.enterJoint(joint, steps("v5")),
                                ConfigurationChange.leaveJoint(three)))
                .hasOnlyElementsOfType(ConfigurationChange.Transition.Impossible.class);
    }

    @Test
    void aSimpleChangeIsTakenWhereItIsSafe() {
        Configuration three = Configuration.ofVoters(TestGroup.ids(1, 3));
        assertThat(describe(ConfigurationChange.simpleOrJoint(three, steps("v4"))))
                .isEqualTo("voters=(1 2 3 4)");
        assertThat(describe(ConfigurationChange.simpleOrJoint(three, steps("v4 r1"))))
                .isEqualTo("voters=(2 3 4)&&(1 2 3)");
        assertThat(describe(ConfigurationChange.simpleOrJoint(three, steps("r1 r2 r3"))))
                .isEqualTo("removed all voters");
    }

    private static List<ConfigurationChange.Step> steps(String text) {
        List<ConfigurationChange.Step> steps = new ArrayList<>();
        for (String word : List.of(text.split(" ", -1))) {
            ReplicaId replica = new ReplicaId(Long.parseLong(word.substring(1)));
            switch (word.charAt(0)) {
                case 'v' -> steps.add(new ConfigurationChange.Step.AddVoter(replica));
                case 'l' -> steps.add(new ConfigurationChange.Step.AddLearner(replica));
                case 'r' -> steps.add(new ConfigurationChange.Step.Remove(replica));

                default -> throw new AssertionError(word);
            }
        }
        return steps;
    }

    private static String describe(ConfigurationChange.Transition verdict) {
        return switch (verdict) {
            case ConfigurationChange.Transition.Impossible(String why) -> why;
            case ConfigurationChange.Transition.Next(Configuration c) ->
                    "voters="
                            + list(c.voters())
                            + (c.outgoing().isEmpty() ? "" : "&&" + list(c.outgoing()))
                            + (c.learners().isEmpty() ? "" : " learners=" + list(c.learners()))
                            + (c.learnersNext().isEmpty()
                                    ? ""
                                    : " learners_next=" + list(c.learnersNext()));
        };
    }

    private static String list(Collection<ReplicaId> replicas) {
        return replicas.stream()
                .map(r -> Long.toString(r.value()))
                .collect(Collectors.joining(" ", "(", ")"));
    }
}
