package io.capstan.node.dispatch;

import io.capstan.core.request.Request;
import io.capstan.core.wire.RequestMarks;

/// A client's request on its way into the node, from a frame or from the request port.
///
/// - `remainingMillis`: how long its answer is useful; 0: until its expiry.
/// - `hintTag`: the tag of the client's [io.capstan.core.wire.LeaderHint].
/// - `user`: who is charged for it; empty if the cluster has no users, and for the node's own work.
public record EnteringRequest(
        Request request, long remainingMillis, long hintTag, String user, RequestMarks marks) {

    /// The same request after it has waited this long. At least a millisecond remains.
    public EnteringRequest after(long waitedMillis) {
        if (remainingMillis == 0) return this;
        return new EnteringRequest(
                request, Math.max(1, remainingMillis - waitedMillis), hintTag, user, marks);
    }
}
