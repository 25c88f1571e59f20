package io.capstan.console.lab;

import io.capstan.console.access.ClusterAccess;
import io.capstan.console.cluster.ClusterSample;
import io.capstan.console.cluster.ClusterSampler;
import io.capstan.console.fault.FaultRequest;
import io.capstan.console.fault.LabNode;
import io.capstan.console.http.Json;
import io.capstan.console.http.RequestRefusedException;
import io.capstan.server.health.ClusterReport;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/// Carries out the requests of `capstan fault` and of test suites. Unlike the lab's page, they get
/// their answer only when the change has taken effect, so that a test needs no sleep.
public final class FaultRequests {
    /// After this time the request fails, and says what it waited for. The change stays.
    private static final Duration PATIENCE = Duration.ofSeconds(45);

    private static final Duration REPLAY_PATIENCE = Duration.ofSeconds(30);

    private static final long POLL_NANOS = 50_000_000;

    /// The nodes, ordered by name.
    public record Answer(List<LabNode> nodes) {}

    private final FaultLab lab;
    private final ClusterSampler sampler;
    private final ClusterAccess access;

    public FaultRequests(FaultLab lab, ClusterSampler sampler, ClusterAccess access) {
        this.lab = lab;
        this.sampler = sampler;
        this.access = access;
    }

    /// One at a time: a node that restarts loses the answer, and the first attempt must not undo
    /// what follows the second.
    public synchronized Answer run(FaultRequest request) {
        long endNanos = System.nanoTime() + PATIENCE.toNanos();
        if (request.action() == FaultRequest.Action.HEAL) {
            lab.change(request.change(List.of()));
            var _ = awaitNodes(LabNode::settled, endNanos);
            awaitHealth(endNanos);
            // A long replay is no failure.
            long replayEndNanos = Math.min(endNanos, System.nanoTime() + REPLAY_PATIENCE.toNanos());
            return new Answer(
                    awaitNodes(
                            node -> !node.tentative() || System.nanoTime() - replayEndNanos > 0,
                            endNanos + REPLAY_PATIENCE.toNanos()));
        }
        List<LabNode> before = awaitNodes(_ -> true, endNanos);
        if (request.action() == FaultRequest.Action.STATUS) return new Answer(before);
        lab.change(request.change(before));
        return new Answer(awaitNodes(LabNode::settled, endNanos));
    }

    private List<LabNode> awaitNodes(Predicate<LabNode> wanted, long endNanos) {
        while (true) {
            ClusterSample sample = sampler.current();
            FaultLab.requireNoObstacle(sample);
            List<Optional<LabNode>> answers =
                    ClusterAccess.allAtOnce(sample.nodes(), node -> ask(node).filter(wanted));
            int late = answers.indexOf(Optional.<LabNode>empty());
            if (late < 0) return answers.stream().map(Optional::orElseThrow).toList();
            pause(
                    endNanos,
                    sample.nodes().get(late).name() + " does not answer, or is still starting");
        }
    }

    private Optional<LabNode> ask(ClusterSample.Node node) {
        return access.callAdmin(node.entry().adminAddress(), "/console/api/node/lab", "")
                .map(json -> Json.parse(json, LabNode.class));
    }

    private void awaitHealth(long endNanos) {
        while (!isWhole(sampler.refresh().report()))
            pause(endNanos, "the faults have ended, but the cluster is not healthy");
    }

    private static boolean isWhole(ClusterReport cluster) {
        return cluster.isHealthy()
                && cluster.reports().stream()
                        .flatMap(node -> node.peers().stream())
                        .allMatch(peer -> peer.liveness().equals("alive"));
    }

    private static void pause(long endNanos, String problem) {
        if (System.nanoTime() - endNanos > 0)
            throw RequestRefusedException.silent(
                    problem + " after " + PATIENCE.toSeconds() + " s; see capstan status");
        LockSupport.parkNanos(POLL_NANOS);
    }
}
