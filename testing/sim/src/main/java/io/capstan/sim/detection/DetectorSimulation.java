package io.capstan.sim.detection;

import io.capstan.core.random.Randomness;
import io.capstan.kernel.actor.Liveness;
import io.capstan.sim.world.Scheduler;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Simulates nodes that do nothing but run a failure detector against each other under the given
/// [DetectorConditions].
///
/// A paused node receives and does nothing. When it resumes, its timers fire first and the messages
/// waiting in its sockets are read after that: the worst order, and the usual one.
final class DetectorSimulation<M> {
    static final long TICK_NANOS = 100_000_000;

    private static final long MILLI = 1_000_000;
    private static final long SECOND = 1_000 * MILLI;

    /// How many messages wait for a paused node; further ones are lost.
    private static final int MAX_INBOX_MESSAGES = 1_024;

    /// Creates the detector of a node that starts.
    interface DetectorFactory<M> {
        DetectorInstance<M> create(
                int self,
                int incarnation,
                long nowNanos,
                Randomness random,
                DetectorInstance.DetectorOutput<M> output);
    }

    private static final class SimulatedNode {
        final int number;
        final List<Runnable> inbox = new ArrayList<>();
        int incarnation;
        boolean up;
        boolean paused;
        boolean unstable;
        long runningSinceNanos = -DetectionScore.GRACE_NANOS;

        SimulatedNode(int number) {
            this.number = number;
        }
    }

    private final Scheduler scheduler = new Scheduler();
    private final DetectorConditions conditions;
    private final DetectorFactory<M> factory;
    private final Randomness random;
    private final Randomness networkRandom;
    private final List<SimulatedNode> nodes = new ArrayList<>();
    private final List<@Nullable DetectorInstance<M>> detectors = new ArrayList<>();
    private final DetectionScore score = new DetectionScore();
    private final CrashDetectionTracker tracker;

    private DetectorSimulation(DetectorConditions conditions, DetectorFactory<M> factory) {
        this.conditions = conditions;
        this.factory = factory;
        random = new Randomness(conditions.seed()).stream("detection");
        networkRandom = random.stream("weather");
        tracker = new CrashDetectionTracker(conditions.nodes(), score);
        for (int number = 1; number <= conditions.nodes(); number++) {
            nodes.add(new SimulatedNode(number));
            detectors.add(null);
        }
    }

    /// Runs the simulation once; the same conditions give the same score.
    static <M> DetectionScore run(DetectorConditions conditions, DetectorFactory<M> maker) {
        return new DetectorSimulation<>(conditions, maker).run();
    }

    private DetectionScore run() {
        for (SimulatedNode node : nodes) start(node);
        scheduleFailures();
        scheduler.runUntil(conditions.length().toNanos());
        score.nodeSeconds = conditions.nodes() * (double) conditions.length().toSeconds();
        return score;
    }

    // ------------------------------------------------------------------ fates

    private void scheduleFailures() {
        Randomness crashRandom = random.stream("fates");
        int dying = conditions.nodes() / DetectorConditions.CRASH_ONE_IN;
        int ill = Math.max(1, conditions.nodes() / DetectorConditions.PAUSE_ONE_IN);
        List<SimulatedNode> drawn = new ArrayList<>(nodes);
        for (int i = 0; i < dying + ill; i++) {
            SimulatedNode node = drawn.remove(crashRandom.below(drawn.size()));
            if (i >= dying) {
                node.unstable = true;
                scheduleNextPause(node, crashRandom.stream("ill" + node.number));
            } else {
                long last = conditions.length().minus(DetectorConditions.DOWNTIME).toNanos();
                scheduler.at(crashRandom.between(SECOND * 60, last), () -> crash(node));
            }
        }
    }

    private void crash(SimulatedNode node) {
        node.up = false;
        List<Integer> witnesses = new ArrayList<>();
        for (SimulatedNode other : nodes)
            if (other.up && !other.unstable) witnesses.add(other.number);
        tracker.nodeCrashed(node.number, witnesses, scheduler.nanos());
        scheduler.at(
                scheduler.nanos() + DetectorConditions.DOWNTIME.toNanos(),
                () -> {
                    tracker.nodeRestarted(node.number);
                    start(node);
                });
    }

    private void start(SimulatedNode node) {
        if (node.incarnation > 0) node.runningSinceNanos = scheduler.nanos();
        node.up = true;
        node.incarnation++;
        int incarnation = node.incarnation;
        Randomness own = random.stream("node" + node.number).stream("life" + incarnation);
        detectors.set(
                node.number - 1,
                factory.create(node.number, incarnation, scheduler.nanos(), own, outputOf(node)));
        tracker.clearOpinions(node.number);
        scheduleTick(node, incarnation, own.below(TICK_NANOS));
    }

    private void scheduleNextPause(SimulatedNode node, Randomness pauseRandom) {
        scheduler.at(
                scheduler.nanos() + pauseRandom.between(5 * SECOND, 30 * SECOND),
                () -> {
                    node.paused = true;
                    long nanos = pauseRandom.between(SECOND / 2, 10 * SECOND);
                    scheduler.at(scheduler.nanos() + nanos, () -> resume(node, pauseRandom));
                });
    }

    private void resume(SimulatedNode node, Randomness pauseRandom) {
        node.paused = false;
        node.runningSinceNanos = scheduler.nanos();
        detectorOf(node).tick(scheduler.nanos());
        for (Runnable waiting : node.inbox) scheduler.at(scheduler.nanos() + MILLI, waiting);
        node.inbox.clear();
        scheduleNextPause(node, pauseRandom);
    }

    // ------------------------------------------------------------------ what nodes do

    private DetectorInstance<M> detectorOf(SimulatedNode node) {
        return Objects.requireNonNull(detectors.get(node.number - 1), "it has started");
    }

    private void scheduleTick(SimulatedNode node, int incarnation, long nanos) {
        scheduler.at(
                scheduler.nanos() + nanos,
                () -> {
                    if (!node.up || node.incarnation != incarnation) return;
                    if (!node.paused) detectorOf(node).tick(scheduler.nanos());
                    scheduleTick(node, incarnation, TICK_NANOS);
                });
    }

    private DetectorInstance.DetectorOutput<M> outputOf(SimulatedNode node) {
        return new DetectorInstance.DetectorOutput<>() {
            @Override
            public void send(int to, M message) {
                score.messages++;
                if (networkRandom.nextDouble() >= conditions.loss())
                    scheduler.at(
                            scheduler.nanos() + delay(),
                            () -> deliver(node.number, nodes.get(to - 1), message));
            }

            @Override
            public void livenessChanged(int other, Liveness liveness) {
                recordOpinion(node, nodes.get(other - 1), liveness);
            }
        };
    }

    /// One to five milliseconds; for one message in a hundred up to 200.
    private long delay() {
        long most = networkRandom.below(100) == 0 ? 200 * MILLI : 5 * MILLI;
        return networkRandom.between(MILLI, most);
    }

    private void deliver(int from, SimulatedNode to, M message) {
        if (!to.up) return;
        if (!to.paused) detectorOf(to).received(from, message, scheduler.nanos());
        else if (to.inbox.size() < MAX_INBOX_MESSAGES)
            to.inbox.add(() -> deliver(from, to, message));
    }

    private void recordOpinion(SimulatedNode of, SimulatedNode about, Liveness liveness) {
        tracker.livenessChanged(of.number, about.number, liveness, scheduler.nanos());
        boolean well =
                about.up
                        && !about.paused
                        && scheduler.nanos() - about.runningSinceNanos
                                >= DetectionScore.GRACE_NANOS;
        if (!well) return;
        if (liveness == Liveness.SUSPECTED) score.falseSuspicions++;
        if (liveness == Liveness.DEAD) score.falseDeaths++;
    }
}
