package io.capstan.verify.plan;

import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.version.ConflictRule;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// The settings of a run.
///
/// - `nodes`: 1 to [#MAX_NODES]; `clients`: 1 to [#MAX_CLIENTS].
/// - `leaderFaultDuration`: if present, every fault hits the leader and lasts this long; otherwise
///   nodes and durations are drawn.
/// - `duration`: how long clients and faults run; healing and the final reads come afterwards.
/// - `recoveryTimeout`: how long a healed cluster may take to serve every client again.
/// - `serviceBound`: present if each node has a host of its own; how long a node that reaches a
///   majority may be without service during a fault.
public record RunSettings(
        int nodes,
        TablePolicy policy,
        List<FaultKind> faults,
        Optional<Duration> leaderFaultDuration,
        Duration duration,
        long seed,
        int clients,
        Duration recoveryTimeout,
        Optional<Duration> serviceBound) {
    public static final int MAX_NODES = 9;
    public static final int MAX_CLIENTS = 64;
    public static final Duration MAX_DURATION = Duration.ofHours(1);
    public static final Duration MAX_SERVICE_BOUND = Duration.ofMinutes(1);

    public RunSettings {
        faults = List.copyOf(faults);
    }

    public boolean onHosts() {
        return serviceBound.isPresent();
    }

    /// Validates the settings. Throws [IllegalArgumentException] with a message for people.
    public void validate() {
        require(nodes >= 1 && nodes <= MAX_NODES, "--nodes takes 1 to 9, not " + nodes);
        require(
                clients >= 1 && clients <= MAX_CLIENTS,
                "--clients takes 1 to " + MAX_CLIENTS + ", not " + clients);
        require(
                policy.replicas() <= nodes,
                policy.replicas()
                        + " replicas need as many nodes, not "
                        + nodes
                        + "; use --nodes "
                        + policy.replicas()
                        + " or --replicas "
                        + nodes);
        for (FaultKind kind : faults)
            require(
                    nodes > 1 || kind.lane() != FaultKind.Lane.NETWORK,
                    "the fault " + kind.label() + " needs links between nodes; use --nodes 3");
        policy.quorum().ifPresent(RunSettings::checkJudgeable);
        serviceBound.ifPresent(this::validateHosts);
        Duration shortest =
                FaultSchedule.shortestDuration(onHosts() ? List.of() : faults, leaderFaultDuration);
        require(
                duration.compareTo(shortest) >= 0 && duration.compareTo(MAX_DURATION) <= 0,
                "--duration takes "
                        + (shortest.toMillis() + 999) / 1_000
                        + "s (so that each of these faults occurs) to 1h, not "
                        + duration.toMillis() / 1e3
                        + "s");
    }

    private void validateHosts(Duration bound) {
        require(
                bound.isPositive() && bound.compareTo(MAX_SERVICE_BOUND) <= 0,
                "--serve-within takes more than 0s and at most "
                        + MAX_SERVICE_BOUND.toSeconds()
                        + "s");
        require(
                leaderFaultDuration.isEmpty(),
                "with --hosts, --serve-within sets how long a fault lasts; omit --leader-for");
        require(
                !faults.contains(FaultKind.DAMAGE) || policy.replicas() >= 3,
                "the fault damage heals only with 3 replicas or more; use more, or name other --faults");
    }

    private static void checkJudgeable(QuorumPolicy quorum) {
        require(quorum.ttl().isZero(), "expired values would look like lost ones; omit ttl");
        require(
                quorum.conflict() != ConflictRule.CRDT,
                "the clients write plain values, which conflict=crdt refuses; use lww or siblings,"
                        + " or 'capstan sim quorum --policy conflict=crdt'");
    }

    private static void require(boolean holds, String problem) {
        if (!holds) throw new IllegalArgumentException(problem);
    }
}
