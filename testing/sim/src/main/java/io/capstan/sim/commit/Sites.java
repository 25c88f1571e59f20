package io.capstan.sim.commit;

import io.capstan.core.random.Randomness;
import io.capstan.sim.world.Scheduler;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/// The coordinator and the three shards: their network, their states, and the one fault of a run.
///
/// The fault strikes once a number of the coordinator's requests have arrived; the seed chooses it.
/// Every protocol sends its requests in rounds of three, so a seed means the same moment in all of
/// them. Messages that cannot be delivered are lost.
final class Sites {
    static final int COORDINATOR = 0;
    static final List<Integer> SHARDS = List.of(1, 2, 3);
    static final List<Integer> ALL = List.of(0, 1, 2, 3);

    private static final List<String> NAMES = List.of("the coordinator", "A", "B", "C");
    private static final long MILLI = 1_000_000;
    private static final int MAX_DELAY_MILLIS = 10;

    /// Two rounds, after which a coordinator of any protocol may have decided.
    private static final int MAX_REQUESTS_BEFORE_FAULT = 6;

    private final Scheduler scheduler = new Scheduler();
    private final Randomness random;
    private final CommitRun.Failure failure;
    private final List<Integer> withCoordinator = new ArrayList<>(List.of(COORDINATOR));
    private final List<SiteState> states =
            new ArrayList<>(Collections.nCopies(ALL.size(), SiteState.WORKING));
    private final List<String> story = new ArrayList<>();
    private int requestsBeforeFault;
    private boolean isCoordinatorDead;
    private boolean isPartitioned;

    Sites(long seed, CommitRun.Failure failure) {
        this.failure = failure;
        random = new Randomness(seed).stream("commit");
        requestsBeforeFault = (int) random.between(1, MAX_REQUESTS_BEFORE_FAULT);
        int cutOff = random.pick(SHARDS);
        for (int shard : SHARDS)
            if (random.nextBoolean() && shard != cutOff) withCoordinator.add(shard);
    }

    static String name(int site) {
        return NAMES.get(site);
    }

    long nowMillis() {
        return scheduler.nanos() / MILLI;
    }

    void runFor(long millis) {
        scheduler.runUntil(scheduler.nanos() + millis * MILLI);
    }

    void after(int site, long millis, Runnable task) {
        scheduler.at(
                scheduler.nanos() + millis * MILLI,
                () -> {
                    if (site != COORDINATOR || !isCoordinatorDead) task.run();
                });
    }

    void send(int from, int to, Runnable delivery) {
        after(
                to,
                random.between(1, MAX_DELAY_MILLIS),
                () -> {
                    if (!reaches(from, to)) return;
                    delivery.run();
                    if (from == COORDINATOR && --requestsBeforeFault == 0) strike();
                });
    }

    private boolean reaches(int from, int to) {
        if (from == COORDINATOR && isCoordinatorDead) return false;
        return !isPartitioned || withCoordinator.contains(from) == withCoordinator.contains(to);
    }

    private void strike() {
        isCoordinatorDead = failure == CommitRun.Failure.COORDINATOR_DIES;
        isPartitioned = !isCoordinatorDead;
        tell(
                isCoordinatorDead
                        ? "the coordinator dies"
                        : "the network separates " + side(true) + " from " + side(false));
    }

    private String side(boolean hasCoordinator) {
        return ALL.stream()
                .filter(site -> withCoordinator.contains(site) == hasCoordinator)
                .map(Sites::name)
                .collect(Collectors.joining(" and "));
    }

    /// A dead coordinator stays dead.
    void heal() {
        if (isPartitioned) tell("the network heals");
        isPartitioned = false;
    }

    SiteState state(int site) {
        return states.get(site);
    }

    /// A final state never changes.
    void enter(int site, SiteState next) {
        if (state(site).isFinal() || states.set(site, next) == next) return;
        if (site != COORDINATOR) tell(name(site) + " " + next.verb);
    }

    List<String> shardsInDoubt() {
        return SHARDS.stream().filter(shard -> state(shard).isInDoubt()).map(Sites::name).toList();
    }

    void tell(String event) {
        story.add(String.format(Locale.ROOT, "%6d ms  %s", nowMillis(), event));
    }

    List<String> story() {
        return story;
    }
}
