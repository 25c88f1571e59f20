package io.capstan.node.dispatch;

import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Request;
import io.capstan.kernel.time.CurrentTime;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Decides whether and when the node works on a client's request. Every such request passes it
/// once, after the access check. The calls of actors do not.
@FunctionalInterface
public interface AdmissionGate {

    /// Must lead to exactly one call of [ClientRequests#admit] or [ClientRequests#shed], in this
    /// turn or a later one. A client may repeat a request that is still in progress.
    void entered(EnteringRequest entering, CurrentTime now);

    /// A request that another node relays has arrived. If this returns true, the gate has taken it,
    /// and passes it to [ReplicaRequests#offer] or refuses it.
    default boolean holdsRelayed(Request request, CurrentTime now) {
        return false;
    }

    /// An admitted request has its outcome; once for all repetitions that were in progress
    /// together. A request that expires at the coordinator of transactions has none.
    default void finished(Request request, NodeOutcome outcome, long begunNanos, CurrentTime now) {}

    /// Makes the call if the request need not wait, and charges it if it has an answer.
    default @Nullable NodeOutcome admitCall(
            Request request, String user, CurrentTime now, Supplier<@Nullable NodeOutcome> call) {
        return call.get();
    }
}
