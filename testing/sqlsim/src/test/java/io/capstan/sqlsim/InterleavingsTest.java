package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.capstan.checker.io.PostgresServer;
import io.capstan.checker.io.Seeds;
import io.capstan.core.random.Randomness;
import io.capstan.sqlsim.PostgresReplay.Verdict;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs generated [SessionScripts] in a random order on three nodes, and has [PostgresReplay] judge
/// the answers. Its [Seeds] have the name `interleavings`. `capstan.interleavings.show` is a
/// pattern for other verdicts to print.
@Tag("slow")
class InterleavingsTest {
    private static final String SHOWN = System.getProperty("capstan.interleavings.show", "");

    /// Nothing removes the old rows of a simulated cluster, so a new one takes over.
    private static final int SEEDS_PER_CLUSTER = 150;

    private final Map<Verdict, Integer> verdicts = new TreeMap<>();
    private final List<Long> failedSeeds = new ArrayList<>();
    private long writesOnLoop;

    @Test
    void postgresCouldHaveGivenEveryResult() throws Exception {
        assumeTrue(
                PostgresServer.isInstalled() || System.getenv("CI") != null,
                "PostgreSQL is not installed");
        // It finds no deadlock by itself, so that the replay can choose the victim.
        try (var postgres =
                new PostgresServer("--deadlock_timeout=1h", "--statement_timeout=60s")) {
            var replay = new PostgresReplay(postgres);
            Iterator<Long> seeds = Seeds.of("interleavings", 150).iterator();
            while (seeds.hasNext()) runOnNewCluster(seeds, replay);
        }
        System.out.println(verdicts + ", " + writesOnLoop + " writes with triggers on the loop");
        assertThat(failedSeeds).as("seeds whose stories are printed above").isEmpty();
        assertThat(writesOnLoop).isPositive();
    }

    private void runOnNewCluster(Iterator<Long> seeds, PostgresReplay replay) {
        try (var sessions = new InterleavedSessions()) {
            for (int left = SEEDS_PER_CLUSTER; left > 0 && seeds.hasNext(); left--)
                if (!goesOn(seeds.next(), sessions, replay)) break;
            writesOnLoop += sessions.writesOnLoop();
        }
    }

    /// Whether the cluster can go on. A fault may have left something in its schema that would
    /// mislead later seeds.
    private boolean goesOn(long seed, InterleavedSessions sessions, PostgresReplay replay) {
        var random = new Randomness(seed);
        Interleaving run;
        try {
            run = sessions.interleave(SessionScripts.draw(random), random);
        } catch (RuntimeException failure) {
            failedSeeds.add(seed);
            System.out.println("seed " + seed + ", " + failure);
            return false;
        }
        Verdict verdict = replay.judge(run);
        verdicts.merge(verdict, 1, Integer::sum);
        if (verdict == Verdict.IMPOSSIBLE) failedSeeds.add(seed);
        if (verdict == Verdict.IMPOSSIBLE || verdict.name().matches(SHOWN))
            System.out.printf("seed %d, %s, %s%n  %s%n", seed, verdict, run, replay.difference());
        return !run.hasLeftFunction();
    }
}
