package io.capstan.verify.fuzz;

import io.capstan.client.net.Address;
import io.capstan.core.random.Randomness;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.locks.LockSupport;

/// Sends malformed and excessive input to all ports of all nodes for a while, with several
/// [FuzzClient]s at once, to test that the nodes tolerate it. The seed decides what is sent, but
/// not the timing.
public final class PortFuzzer {
    private static final int CLIENTS = 12;

    /// The share of cases that take seconds.
    private static final double SLOW_CASE_SHARE = 0.1;

    /// Pause of a client between two cases.
    private static final long PAUSE_NANOS = 5_000_000L;

    /// Maximum number of failures listed.
    private static final int MAX_FAILURES = 20;

    /// The results of one case: how often it ran, how often the node answered, and how often the
    /// node was unreachable or did not answer as it must.
    public record CaseCount(long done, long answered, long failed) {
        private CaseCount plus(boolean wasAnswered, boolean hasFailed) {
            return new CaseCount(
                    done + 1, answered + (wasAnswered ? 1 : 0), failed + (hasFailed ? 1 : 0));
        }
    }

    private final List<Address> nativeAddresses;
    private final List<Address> adminAddresses;
    private final Map<FuzzCase, CaseCount> counts = new EnumMap<>(FuzzCase.class);
    private final Set<String> failures = new ConcurrentSkipListSet<>();

    public PortFuzzer(List<Address> natives, List<Address> admins) {
        this.nativeAddresses = List.copyOf(natives);
        this.adminAddresses = List.copyOf(admins);
        for (FuzzCase fuzzCase : FuzzCase.values()) counts.put(fuzzCase, new CaseCount(0, 0, 0));
    }

    /// Runs all clients; returns when the time is over and all have stopped.
    public void run(long seed, Duration time) throws InterruptedException {
        long end = System.nanoTime() + time.toNanos();
        List<Thread> strangers = new ArrayList<>();
        for (int i = 0; i < CLIENTS; i++) {
            Randomness own = new Randomness(seed).stream("stranger " + i);
            strangers.add(Thread.ofVirtual().start(() -> work(own, end)));
        }
        for (Thread stranger : strangers) stranger.join();
    }

    public Map<FuzzCase, CaseCount> counts() {
        return new EnumMap<>(counts);
    }

    /// The failures, up to the maximum number.
    public List<String> failures() {
        return failures.stream().limit(MAX_FAILURES).toList();
    }

    private void work(Randomness random, long end) {
        FuzzClient stranger = new FuzzClient(random);
        List<FuzzCase> quick = cases(false);
        List<FuzzCase> slow = cases(true);
        while (System.nanoTime() < end) {
            FuzzCase fuzzCase = random.pick(random.chance(SLOW_CASE_SHARE) ? slow : quick);
            Address at =
                    random.pick(
                            fuzzCase.port() == FuzzCase.TargetPort.NATIVE
                                    ? nativeAddresses
                                    : adminAddresses);
            try {
                count(fuzzCase, !stranger.run(fuzzCase, at).isEmpty(), false);
            } catch (IOException e) {
                count(fuzzCase, false, true);
                if (failures.size() < MAX_FAILURES)
                    failures.add(fuzzCase.label() + " at " + at + ": " + e.getMessage());
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private static List<FuzzCase> cases(boolean slow) {
        return Arrays.stream(FuzzCase.values()).filter(one -> one.takesSeconds() == slow).toList();
    }

    private synchronized void count(FuzzCase fuzzCase, boolean answered, boolean failed) {
        counts.computeIfPresent(fuzzCase, (_, count) -> count.plus(answered, failed));
    }
}
