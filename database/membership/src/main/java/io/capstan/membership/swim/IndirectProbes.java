package io.capstan.membership.swim;

import io.capstan.core.id.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Pings sent on behalf of other members, until they are answered or expire.
final class IndirectProbes {
    /// The most pings at a time. Further requests are ignored and get no answer.
    static final int MAX_RUNNING = 64;

    /// - `number`: the number of this member's ping. `requester`, `requesterNumber`: the member
    ///   that requested it, and its own number for the probe.
    record IndirectProbe(
            long number,
            NodeId target,
            NodeId requester,
            long requesterNumber,
            long deadlineNanos) {}

    private final List<IndirectProbe> running = new ArrayList<>();

    boolean add(IndirectProbe errand) {
        return running.size() < MAX_RUNNING && running.add(errand);
    }

    /// Removes and returns the ping that this answer belongs to.
    Optional<IndirectProbe> complete(long number) {
        Optional<IndirectProbe> done =
                running.stream().filter(each -> each.number == number).findFirst();
        done.ifPresent(running::remove);
        return done;
    }

    /// Removes and returns the expired pings.
    List<IndirectProbe> removeExpired(long nowNanos) {
        if (running.isEmpty()) return List.of();
        List<IndirectProbe> failed =
                running.stream().filter(e -> nowNanos >= e.deadlineNanos).toList();
        running.removeAll(failed);
        return failed;
    }
}
