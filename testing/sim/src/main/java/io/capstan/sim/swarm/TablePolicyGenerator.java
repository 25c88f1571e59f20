package io.capstan.sim.swarm;

import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.random.Randomness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/// Generates the policy of a quorum table. The lists prefer extreme quorum sizes; a policy that is
/// listed several times is chosen more often.
final class TablePolicyGenerator {
    private static final List<String> QUORUMS =
            List.of(
                    "read_quorum=one,write_quorum=one",
                    "read_quorum=one,write_quorum=one",
                    "read_quorum=majority,write_quorum=majority",
                    "read_quorum=majority,write_quorum=majority",
                    "read_quorum=majority,write_quorum=majority",
                    "read_quorum=majority,write_quorum=one",
                    "read_quorum=one,write_quorum=all",
                    "read_quorum=all,write_quorum=one");

    /// Policies that support linearizable reads.
    private static final List<String> LINEARIZABLE =
            List.of(
                    "consistency=linearizable,read_quorum=majority,write_quorum=majority",
                    "consistency=linearizable,read_quorum=majority,write_quorum=majority",
                    "consistency=linearizable,read_quorum=majority,write_quorum=majority",
                    "consistency=linearizable,read_quorum=one,write_quorum=all",
                    "consistency=linearizable,read_quorum=all,write_quorum=majority");

    private static final String REGISTERS = "conditional=on";

    /// The share of tables that support linearizable reads.
    private static final double LINEARIZABLE_SHARE = 0.5;

    /// Of the other tables, the share that keeps concurrent values, and the share whose values
    /// expire.
    private static final double SIBLINGS_SHARE = 0.4;

    private static final double EXPIRING_SHARE = 0.15;

    /// Of the other tables, the share with sloppy quorums.
    private static final double SLOPPY_SHARE = 0.25;

    /// The smallest age up to which late writes are accepted: more than the clocks' error plus the
    /// time of a few retries.
    private static final long MIN_VERSION_AGE_MILLIS = 5_000;

    private TablePolicyGenerator() {}

    /// Every policy that can be generated.
    static List<String> allPolicies() {
        List<String> all = new ArrayList<>(QUORUMS);
        all.add("conflict=siblings");
        all.add("conflict=siblings,read_quorum=one,write_quorum=one");
        all.add("sloppy=on");
        all.addAll(LINEARIZABLE);
        all.add(REGISTERS);
        return all.stream().distinct().toList();
    }

    /// The options of one table. `strict` decides whether and how it supports linearizable reads,
    /// `conflict` how the other tables resolve conflicts, and `sloppy` whether their quorums are
    /// sloppy.
    static SortedMap<String, String> generate(
            Randomness random, Randomness strict, Randomness conflict, Randomness sloppy) {
        String corner = random.pick(QUORUMS);
        Duration age = versionAge(random);
        String ordered = strict.pick(LINEARIZABLE);
        if (strict.nextBoolean()) ordered = REGISTERS;
        boolean isStrict = strict.chance(LINEARIZABLE_SHARE);
        SortedMap<String, String> options =
                CampaignOverrides.parseOptions(isStrict ? ordered : corner);
        double share = conflict.nextDouble();
        long life = conflict.between(1_000, 6_000);
        if (!isStrict && share < SIBLINGS_SHARE) options.put("conflict", "siblings");
        else if (!isStrict && share < SIBLINGS_SHARE + EXPIRING_SHARE)
            options.put("ttl", Durations.format(Duration.ofMillis(life)));
        if (sloppy.chance(SLOPPY_SHARE) && !isStrict) options.put("sloppy", "on");
        options.put("version_age", Durations.format(age));
        return options;
    }

    /// Half of the tables remove tombstones within the run.
    private static Duration versionAge(Randomness random) {
        return random.nextBoolean()
                ? Duration.ofMillis(
                        random.between(MIN_VERSION_AGE_MILLIS, 2 * MIN_VERSION_AGE_MILLIS))
                : TablePolicy.DEFAULT.versionAge();
    }
}
