package io.capstan.overload.admission;

import io.capstan.core.request.Request;
import io.capstan.overload.WorkClass;

/// A request that was not admitted at once.
///
/// - `enteredNanos`: when it reached the node.
/// - `queuedNanos`: when it joins its lane's queue; later only if a rate limit delays it.
/// - `patienceNanos`: after this long in the queue it is late.
record Waiting<T>(
        T work,
        Request request,
        WorkClass workClass,
        Lane<T> lane,
        long bytes,
        long enteredNanos,
        long queuedNanos,
        long patienceNanos,
        long deadlineNanos) {

    /// A rate limit's `delayNanos` counts up to the patience.
    static <T> Waiting<T> of(
            T work,
            Request request,
            WorkClass workClass,
            Lane<T> lane,
            long now,
            long delayNanos,
            long patienceNanos,
            long timeoutNanos) {
        return new Waiting<>(
                work,
                request,
                workClass,
                lane,
                RequestClasses.bytes(request.operation()),
                now,
                now + Math.min(delayNanos, patienceNanos),
                patienceNanos,
                now + timeoutNanos);
    }
}
