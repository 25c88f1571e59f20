package io.capstan.replication.quorum;

import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.random.Randomness;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/// Generates the policies of simulated tables. The lists prefer extreme quorum sizes; a policy that
/// is listed several times is chosen more often.
final class SimulatedQuorumPolicies implements Supplier<String> {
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

    private final Randomness random;

    /// Decides whether and how a table supports linearizable reads.
    private final Randomness strict;

    private final Randomness conflict;
    private final Randomness sloppy;

    SimulatedQuorumPolicies(Randomness run) {
        random = run.stream("policy");
        strict = run.stream("strict");
        conflict = run.stream("conflict");
        sloppy = run.stream("sloppy");
    }

    /// Every kind of policy that can be generated.
    static List<String> all() {
        List<String> all = new ArrayList<>(QUORUMS);
        all.add("conflict=siblings");
        all.add("conflict=siblings,read_quorum=one,write_quorum=one");
        all.add("sloppy=on");
        all.addAll(LINEARIZABLE);
        all.add(REGISTERS);
        return all.stream().distinct().toList();
    }

    /// The options of the next table.
    @Override
    public String get() {
        String corner = random.pick(QUORUMS);
        Duration age = versionAge();
        String ordered = strict.pick(LINEARIZABLE);
        if (strict.nextBoolean()) ordered = REGISTERS;
        boolean isStrict = strict.chance(LINEARIZABLE_SHARE);
        List<String> options = new ArrayList<>(List.of(isStrict ? ordered : corner));
        double share = conflict.nextDouble();
        long life = conflict.between(1_000, 6_000);
        if (!isStrict && share < SIBLINGS_SHARE) options.add("conflict=siblings");
        else if (!isStrict && share < SIBLINGS_SHARE + EXPIRING_SHARE)
            options.add("ttl=" + Durations.format(Duration.ofMillis(life)));
        if (sloppy.chance(SLOPPY_SHARE) && !isStrict) options.add("sloppy=on");
        options.add("version_age=" + Durations.format(age));
        return String.join(",", options);
    }

    /// Half of the tables remove tombstones within the run.
    private Duration versionAge() {
        return random.nextBoolean()
                ? Duration.ofMillis(
                        random.between(MIN_VERSION_AGE_MILLIS, 2 * MIN_VERSION_AGE_MILLIS))
                : TablePolicy.DEFAULT.versionAge();
    }
}
