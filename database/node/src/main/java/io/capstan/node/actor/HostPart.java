package io.capstan.node.actor;

import io.capstan.kernel.time.CurrentTime;

/// Work of a node that the host runs once in every turn: checking deadlines, following the catalog,
/// removing old versions. `HostWiring` lists all parts in their order.
///
/// A part uses the node's other objects directly. Work that only reacts to messages, requests and
/// timers is an [io.capstan.kernel.actor.Actor] instead.
///
/// A busy node calls all three methods in every turn. So they return at once, and allocate nothing,
/// when nothing is due.
@FunctionalInterface
public interface HostPart {
    /// Does what is due. All parts of a turn get the same time.
    void run(CurrentTime now);

    /// Whether the part needs another turn at once.
    default boolean hasWork() {
        return false;
    }

    /// When the part needs a turn even without an input, on the monotonic clock; [Long#MAX_VALUE]
    /// for never. [#run] must move a due time on, or the node runs turns without a pause.
    default long nextTimerNanos() {
        return Long.MAX_VALUE;
    }
}
