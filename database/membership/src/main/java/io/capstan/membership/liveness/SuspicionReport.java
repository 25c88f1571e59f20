package io.capstan.membership.liveness;

import io.capstan.core.id.NodeId;
import io.capstan.kernel.actor.Liveness;
import io.capstan.membership.swim.ProbeResult;
import io.capstan.membership.swim.SuspicionDetail;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Function;

/// Explains why a node is suspected, for people and programs. Either this node does not consider it
/// alive, or other nodes could not reach it although this node can.
///
/// - `liveness`: its state at this node.
/// - `forMillis`: how long it has had this state.
/// - `linked`: whether its heartbeats to this node determine its state, or SWIM does.
/// - `silenceMillis`, `phi`: how long nothing has arrived on the link to this node, and how
///   unlikely that is.
/// - `unheardMillis`: how long it has received nothing from this node, according to its last
///   report.
/// - `probe`: the result of this node's last probe. `swimDetail`: SWIM's opinion, if it does not
///   consider the node alive.
public record SuspicionReport(
        Liveness liveness,
        long forMillis,
        boolean linked,
        long silenceMillis,
        double phi,
        long unheardMillis,
        Optional<ProbeResult> probe,
        Optional<SuspicionDetail> swimDetail) {
    private static final long SECOND = 1_000;

    /// The reason in one sentence; `names` gives the names that people use for nodes.
    public String describe(Function<NodeId, String> names) {
        StringJoiner parts = new StringJoiner("; ");
        if (linked) parts.add(describeLink());
        probe.ifPresent(last -> parts.add(describePing(last, names)));
        return parts.toString();
    }

    private String describeLink() {
        if (liveness == Liveness.ALIVE) return "this node hears it, but others do not";
        if (silenceMillis < unheardMillis)
            return "this node hears it, but it has heard nothing from"
                    + " this node for "
                    + seconds(unheardMillis);
        return String.format(
                Locale.ROOT, "nothing heard for %s (phi %.1f)", seconds(silenceMillis), phi);
    }

    private static String describePing(ProbeResult last, Function<NodeId, String> names) {
        String relays = joinNames(last.relays(), names);
        if (last.answeredBy().isNone())
            return last.relays().isEmpty()
                    ? "no answer to a ping"
                    : "no answer to a ping, directly or through " + relays;
        return last.relays().contains(last.answeredBy())
                ? "it answers pings through "
                        + names.apply(last.answeredBy())
                        + ", but not directly"
                : "it answers pings";
    }

    /// The names of the nodes that could not reach it either; empty if there are none.
    public List<String> accusers(Function<NodeId, String> names) {
        return swimDetail.map(SuspicionDetail::accusers).orElse(List.of()).stream()
                .map(names)
                .toList();
    }

    private static String joinNames(List<NodeId> nodes, Function<NodeId, String> names) {
        return String.join(", ", nodes.stream().map(names).toList());
    }

    private static String seconds(long millis) {
        return String.format(Locale.ROOT, "%.1f s", (double) millis / SECOND);
    }
}
