package io.capstan.sim.level;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.Guarantees;
import io.capstan.recording.scenario.SampleOptions;
import io.capstan.sim.swarm.SimulatedProtocol;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// For each level of each protocol, a history that it allows and the next stronger level forbids.
/// This shows that the levels are distinct.
///
/// In most of them `n3` is cut off and has not received the newest write, but still answers reads
/// of the weaker level.
public final class LevelSeparations {

    private static final String MAJORITY = "quorum, R=2 W=2";

    private static final Consistency SHORT_BOUND = new Consistency.Bounded(Duration.ofSeconds(1));
    private static final Consistency LONG_BOUND = new Consistency.Bounded(Duration.ofSeconds(5));

    private static final List<String> STALE_REPLICA =
            List.of(
                    "put x 1 as A at n1",
                    "pass 1s",
                    "partition {n1 n2} | {n3}",
                    "put x 2 as A at n1");

    /// The reply is in another shard than the post, so that a reader of the reply need not know the
    /// new version of the post.
    private static final List<String> REPLY_TO_POST =
            List.of(
                    "put post old as A at n1",
                    "pass 1s",
                    "get post LEVEL as B at n3",
                    "partition {n1 n2} | {n3}",
                    "put post new as A at n1",
                    "put reply hi as A at n1",
                    "pass 1s",
                    "get reply LEVEL as B at n1",
                    "get post LEVEL as B at n3");

    /// Where a read needs two equal answers, two replicas must lag. `n4` misses the write. `n3`
    /// helps to commit it, but loses the last round from `n2`, and so cannot carry it out.
    private static final List<String> TWO_STALE_REPLICAS =
            List.of(
                    "elect n1",
                    "put x 1 as A at n1",
                    "pass 1s",
                    "partition {n1 n2} | {n4}",
                    "slow n2 n3 40ms",
                    "begin W put x 2 as A at n1",
                    "pass 30ms",
                    "one-way {n2} {n3}",
                    "await W",
                    "partition {n1} | {n3}");

    private LevelSeparations() {}

    /// The histories of these protocols, weaker levels first.
    public static List<LevelSeparation> of(List<SimulatedProtocol> protocols) {
        List<LevelSeparation> all = new ArrayList<>();
        for (SimulatedProtocol protocol : protocols) {
            String policy = protocol.policies().getFirst();
            Guarantees promised = protocol.table(policy).guarantees();
            String options = SampleOptions.format(SampleOptions.of(protocol.declared()), " ");
            List<LevelSeparation> histories =
                    protocol.has(Trait.BYZANTINE)
                            ? withEqualAnswers(protocol.title(policy), options)
                            : of(protocol.title(policy), options);
            histories.stream()
                    .filter(history -> promised.supports(history.allowedBy()))
                    .forEach(all::add);
        }
        if (protocols.stream().anyMatch(LevelSeparations::hasOverlappingQuorums))
            all.add(withSkewedClocks());
        return all;
    }

    private static boolean hasOverlappingQuorums(SimulatedProtocol protocol) {
        return protocol.has(Trait.REQUEST_QUORUMS)
                && protocol.policies().stream()
                        .anyMatch(policy -> protocol.table(policy).guarantees().readsMeetWrites());
    }

    /// One history per level, and one for what linearizability adds when every read quorum overlaps
    /// every write quorum.
    static List<LevelSeparation> forGuaranteesPage() {
        List<LevelSeparation> page = new ArrayList<>();
        List<Consistency> told = new ArrayList<>();
        for (LevelSeparation each : of(TablePolicy.DEFAULT.replication(), "")) {
            if (told.contains(each.allowedBy())) continue;
            told.add(each.allowedBy());
            page.add(each);
        }
        page.add(withSkewedClocks());
        return page;
    }

    private static List<LevelSeparation> of(String table, String policy) {
        String options = "3 " + policy;
        String two = "3 shards=2 " + policy;
        return List.of(
                new LevelSeparation(
                        table,
                        options,
                        Consistency.EVENTUAL,
                        Consistency.MONOTONIC_READS,
                        after(STALE_REPLICA, "get x LEVEL as B at n1", "get x LEVEL as B at n3")),
                new LevelSeparation(
                        table,
                        options,
                        Consistency.EVENTUAL,
                        Consistency.READ_YOUR_WRITES,
                        after(STALE_REPLICA, "get x LEVEL as A at n3")),
                new LevelSeparation(
                        table,
                        options,
                        Consistency.EVENTUAL,
                        SHORT_BOUND,
                        after(STALE_REPLICA, "pass 3s", "get x LEVEL as B at n3")),
                new LevelSeparation(
                        table, two, Consistency.MONOTONIC_READS, Consistency.CAUSAL, REPLY_TO_POST),
                new LevelSeparation(
                        table,
                        two,
                        Consistency.READ_YOUR_WRITES,
                        Consistency.CAUSAL,
                        REPLY_TO_POST),
                new LevelSeparation(
                        table,
                        options,
                        LONG_BOUND,
                        Consistency.LINEARIZABLE,
                        after(STALE_REPLICA, "get x LEVEL as B at n3")),
                new LevelSeparation(
                        table,
                        options,
                        Consistency.CAUSAL,
                        Consistency.LINEARIZABLE,
                        after(STALE_REPLICA, "get x LEVEL as B at n3")));
    }

    private static List<LevelSeparation> withEqualAnswers(String table, String policy) {
        String options = "4 " + policy;
        return List.of(
                new LevelSeparation(
                        table,
                        options,
                        Consistency.EVENTUAL,
                        Consistency.MONOTONIC_READS,
                        after(
                                TWO_STALE_REPLICAS,
                                "get x LEVEL as B at n1",
                                "get x LEVEL as B at n4")),
                new LevelSeparation(
                        table,
                        options,
                        Consistency.EVENTUAL,
                        Consistency.READ_YOUR_WRITES,
                        after(TWO_STALE_REPLICAS, "get x LEVEL as A at n4")),
                new LevelSeparation(
                        table,
                        options,
                        Consistency.CAUSAL,
                        Consistency.LINEARIZABLE,
                        after(TWO_STALE_REPLICAS, "get x LEVEL as B at n4")));
    }

    /// If every read quorum overlaps every acknowledged write, only the writers' clocks can cause a
    /// difference.
    private static LevelSeparation withSkewedClocks() {
        return new LevelSeparation(
                MAJORITY,
                "3 replication=quorum conflict=lww",
                Consistency.CAUSAL,
                Consistency.LINEARIZABLE,
                List.of(
                        "skew A 200",
                        "put x 1 as A at n1",
                        "put x 2 as B at n2",
                        "get x LEVEL as C at n3"));
    }

    private static List<String> after(List<String> beginning, String... rest) {
        List<String> story = new ArrayList<>(beginning);
        story.addAll(List.of(rest));
        return story;
    }
}
