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

    private LevelSeparations() {}

    /// The histories of these protocols, weaker levels first. Where a single replica's answer does
    /// not count, an isolated one cannot show them.
    public static List<LevelSeparation> of(List<SimulatedProtocol> protocols) {
        List<LevelSeparation> all = new ArrayList<>();
        for (SimulatedProtocol protocol : protocols) {
            if (protocol.has(Trait.BYZANTINE)) continue;
            String policy = protocol.policies().getFirst();
            Guarantees promised = protocol.table(policy).guarantees();
            of(
                            protocol.title(policy),
                            SampleOptions.format(SampleOptions.of(protocol.declared()), " "))
                    .stream()
                    .filter(history -> promised.supports(history.allowedBy()))
                    .forEach(all::add);
        }
        if (protocols.stream().anyMatch(protocol -> protocol.has(Trait.REQUEST_QUORUMS)))
            all.add(withSkewedClocks());
        return all;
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

    private static List<LevelSeparation> of(String table, String options) {
        String two = "shards=2 " + options;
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

    /// If every read quorum overlaps every acknowledged write, only the writers' clocks can cause a
    /// difference.
    private static LevelSeparation withSkewedClocks() {
        return new LevelSeparation(
                MAJORITY,
                "replication=quorum conflict=lww",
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
