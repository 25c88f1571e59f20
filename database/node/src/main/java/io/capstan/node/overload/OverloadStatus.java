package io.capstan.node.overload;

import io.capstan.core.id.NodeId;
import io.capstan.node.router.RetryStatus;
import io.capstan.overload.CircuitBreaker;
import io.capstan.overload.admission.LaneKind;
import io.capstan.overload.admission.LaneStatus;
import io.capstan.overload.admission.ShedReason;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// What a node delays and refuses.
///
/// - `waiting`: the requests that wait for admission.
/// - `pausedClients`: the connections that the node does not read meanwhile.
/// - `refusals`: those of the last seconds. `refusedSoFar`: all since the start.
public record OverloadStatus(
        int waiting,
        int pausedClients,
        Bottleneck bottleneck,
        List<Queue> queues,
        List<Refusals> refusals,
        Map<ShedReason, Long> refusedSoFar,
        RetryStatus retries) {

    public static final OverloadStatus IDLE =
            new OverloadStatus(
                    0,
                    0,
                    Bottleneck.REPLICAS,
                    List.of(),
                    List.of(),
                    new TreeMap<>(),
                    new RetryStatus(0, 0, 0, List.of()));

    /// The peers to which the router holds requests back.
    public List<NodeId> openBreakers() {
        return retries.breakers().stream()
                .filter(breaker -> breaker.state() != CircuitBreaker.State.CLOSED)
                .map(RetryStatus.Breaker::peer)
                .toList();
    }

    /// What waiting requests most likely wait for.
    public enum Bottleneck {
        STORE("its store, which is behind with its writes or compactions"),
        DISK("the syncs of its log"),
        PROCESSOR("its processor"),
        REPLICAS("replicas on other nodes");

        private final String description;

        Bottleneck(String description) {
            this.description = description;
        }

        public String description() {
            return description;
        }
    }

    public record Queue(String table, LaneStatus lane) {}

    /// `limit`: whose rate limit it is; empty for other reasons.
    public record Refusals(
            String table, LaneKind kind, ShedReason reason, String limit, long perSecond) {}
}
