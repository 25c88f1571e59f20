package io.capstan.core.request;

import io.capstan.core.Internal;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.RequestId;
import io.capstan.core.time.HybridTime;
import org.jspecify.annotations.Nullable;

/// The way into a node for code in its own process, such as the gateways of other protocols.
/// Requests and outcomes pass as objects, so nobody may change their bytes afterwards. They meet
/// the same access check and admission as requests from the network.
///
/// Apart from [#tryCall], everything happens on the host's thread. Nothing is lost or repeated on
/// the way: a request gets one answer, unless the node stops or it takes longer than a minute.
public interface RequestPort {

    /// One attempt of a request.
    ///
    /// - `remainingMillis`: how long its answer is useful.
    /// - `seen`: the node's clock is later than this when it works on the request.
    /// - `user`: who is charged for it; empty for the user whose grants it is checked against.
    record Call(
            Request request,
            long remainingMillis,
            HybridTime seen,
            String user,
            boolean isBackground,
            boolean isRetry) {}

    /// Gets outcomes at the end of the host's turn. It may submit, and must neither wait nor throw.
    @FunctionalInterface
    interface Receiver {
        void answered(RequestId id, NodeOutcome outcome);
    }

    ClusterId cluster();

    /// The latest reading of the node's hybrid clock.
    HybridTime time();

    /// Queues the request for the next turn; false if too many wait already. All outcomes for the
    /// request's origin go to `receiver` from now on.
    boolean submit(Call call, Receiver receiver);

    /// Answers a short read at once, on any thread, if its leader is on this node and nothing makes
    /// it wait. Otherwise it returns null and has had no effect: [#submit] the request.
    default @Nullable NodeOutcome tryCall(Call call) {
        return null;
    }

    /// Whether no correct clock can have given this time yet. Any thread may ask.
    @Internal
    default boolean isFarAhead(HybridTime time) {
        return false;
    }

    /// Any thread may ask.
    @Internal
    default SideStatus side() {
        return SideStatus.NONE;
    }

    /// While its side has tentative commits that are not replayed yet, the node keeps the old
    /// versions on which they build. Any thread may call it.
    @Internal
    default void setSideInUse(boolean isInUse) {}

    /// No more outcomes are wanted for this origin.
    void close(NodeId origin);
}
