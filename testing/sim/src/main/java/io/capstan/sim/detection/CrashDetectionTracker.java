package io.capstan.sim.detection;

import io.capstan.kernel.actor.Liveness;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/// Tracks which nodes have crashed, and which nodes have not detected that yet.
final class CrashDetectionTracker {
    private static final class Crash {
        final long atNanos;
        final SortedSet<Integer> unaware = new TreeSet<>();
        boolean detected;
        long detectionNanos;

        Crash(long atNanos) {
            this.atNanos = atNanos;
        }
    }

    private final DetectionScore score;
    private final boolean[][] consideredDead;
    private final SortedMap<Integer, Crash> undetected = new TreeMap<>();

    CrashDetectionTracker(int nodes, DetectionScore score) {
        this.score = score;
        consideredDead = new boolean[nodes + 1][nodes + 1];
    }

    /// `witnesses`: the nodes that are expected to detect the crash.
    void nodeCrashed(int node, Collection<Integer> witnesses, long nowNanos) {
        for (int other : List.copyOf(undetected.keySet())) stopExpecting(node, other);
        Crash crash = new Crash(nowNanos);
        crash.unaware.addAll(witnesses);
        undetected.put(node, crash);
        for (int witness : witnesses)
            if (consideredDead[witness][node]) detect(witness, node, crash, nowNanos);
    }

    /// A crashed node need not detect other crashes any more; it may have been the last one
    /// missing.
    private void stopExpecting(int witness, int node) {
        Crash crash = Objects.requireNonNull(undetected.get(node));
        boolean last = crash.unaware.remove(witness) && crash.unaware.isEmpty();
        if (last && crash.detected) detectedByAll(node, crash);
    }

    private void detectedByAll(int node, Crash crash) {
        score.fullDetectionNanos.add(crash.detectionNanos);
        undetected.remove(node);
    }

    void livenessChanged(int witness, int node, Liveness liveness, long nowNanos) {
        consideredDead[witness][node] = liveness == Liveness.DEAD;
        Crash crash = undetected.get(node);
        if (crash != null && liveness == Liveness.DEAD) detect(witness, node, crash, nowNanos);
    }

    private void detect(int witness, int node, Crash crash, long nowNanos) {
        if (!crash.unaware.remove(witness)) return;
        crash.detectionNanos = nowNanos - crash.atNanos;
        if (!crash.detected) score.firstDetectionNanos.add(crash.detectionNanos);
        crash.detected = true;
        if (crash.unaware.isEmpty()) detectedByAll(node, crash);
    }

    /// The node restarts. If some node has not detected its crash by now, the crash counts as
    /// missed.
    void nodeRestarted(int node) {
        if (undetected.remove(node) != null) score.missed++;
    }

    /// A node that starts considers nobody dead.
    void clearOpinions(int node) {
        Arrays.fill(consideredDead[node], false);
    }
}
