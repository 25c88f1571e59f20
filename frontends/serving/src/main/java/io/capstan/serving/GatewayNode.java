package io.capstan.serving;

import io.capstan.client.gateway.GatewayKind;
import io.capstan.kernel.memory.NodeMemory;
import io.capstan.serving.access.Users;
import io.capstan.serving.cluster.BackgroundJobs;
import io.capstan.serving.cluster.Backpressure;
import io.capstan.serving.cluster.Cluster;
import io.capstan.serving.cluster.ClusterView;
import io.capstan.serving.cluster.GatewayLoop;
import io.capstan.serving.session.User;

/// All that a gateway gets from its node. Only for the event loop.
public interface GatewayNode {
    GatewayKind kind();

    GatewayLoop loop();

    ClusterView view();

    /// For what the gateway does for itself, such as reading its schema. Nobody is charged.
    Cluster cluster();

    /// For work that nobody waits for. It yields to other requests, and waits under overload.
    Cluster background();

    /// For what a client asks. The user is charged, so its rate limits apply. Grants are not
    /// checked here: only the gateway knows what a request means, so it asks [Users#denial] first.
    Cluster cluster(User user);

    BackgroundJobs jobs();

    /// Whether no live node with this gateway has a lower id. That node looks for jobs to request.
    default boolean isFirstGateway() {
        return view().nodes().stream()
                .filter(each -> each.isAlive() && each.address(kind()).isPresent())
                .limit(1)
                .allMatch(first -> first.id().equals(view().self()));
    }

    Users users();

    /// A request opens an account here for whatever it builds or collects that can be large.
    NodeMemory memory();

    Backpressure backpressure();

    /// Counts a finished request in the node's metrics. `operation` must come from a fixed list,
    /// never from a client's text.
    void count(String operation, Ending ending, long elapsedNanos);

    /// How a request has ended.
    enum Ending {
        DONE,
        /// The request was wrong, or its condition did not hold.
        REJECTED,
        /// The cluster could not carry it out.
        REFUSED,
        UNKNOWN
    }
}
