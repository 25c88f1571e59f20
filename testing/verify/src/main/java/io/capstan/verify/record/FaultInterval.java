package io.capstan.verify.record;

import io.capstan.verify.plan.FaultKind;
import java.util.List;

/// A fault that occurred: when, on which nodes, and with what effect.
///
/// - `fromNanos`, `untilNanos`: since the run began.
/// - `nodes`: the nodes that the fault hit, numbered from 1.
/// - `effect`: its effect, such as `3 requests under way, 4 KiB held back`.
public record FaultInterval(
        FaultKind kind,
        String description,
        List<Integer> nodes,
        long fromNanos,
        long untilNanos,
        String effect) {
    public FaultInterval {
        nodes = List.copyOf(nodes);
    }
}
