package io.capstan.server.health;

import static io.capstan.json.JsonFields.number;
import static io.capstan.json.JsonFields.objects;
import static io.capstan.json.JsonFields.text;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// What a node says that it delays and refuses. It is no problem of the cluster's health: the node
/// works as it should. `openBreakers`: the ids of peers.
public record OverloadReport(
        String bottleneck,
        long pausedClients,
        List<Queue> queues,
        List<Refusals> refusals,
        List<String> openBreakers) {
    public static final OverloadReport NONE =
            new OverloadReport("", 0, List.of(), List.of(), List.of());

    /// Shorter waits are not worth a line.
    private static final long NOTABLE_WAIT_MILLIS = 250;

    /// `kind`: `reads`, `writes`, `background` or `relayed`.
    public record Queue(String table, String kind, long waiting, long waitMillis) {}

    /// `limit`: whose rate limit it is; empty for other reasons.
    public record Refusals(
            String table, String kind, String reason, String limit, long perSecond) {}

    /// From the fields of a node's status.
    static OverloadReport of(Map<String, Object> top) {
        return new OverloadReport(
                text(top, "bottleneck"),
                number(top, "paused_clients"),
                objects(top, "queues").stream().map(OverloadReport::queue).toList(),
                objects(top, "refusals").stream().map(OverloadReport::refusals).toList(),
                objects(top, "open_breakers").stream().map(each -> text(each, "node")).toList());
    }

    private static Queue queue(Map<String, Object> fields) {
        return new Queue(
                text(fields, "table"),
                text(fields, "kind"),
                number(fields, "waiting"),
                number(fields, "wait_ms"));
    }

    private static Refusals refusals(Map<String, Object> fields) {
        return new Refusals(
                text(fields, "table"),
                text(fields, "kind"),
                text(fields, "reason"),
                text(fields, "limit"),
                number(fields, "per_second"));
    }

    /// One sentence for each thing that a node of the cluster delays or refuses.
    public static List<String> lines(ClusterReport cluster) {
        return cluster.reports().stream()
                .flatMap(node ->
                        Stream.concat(node.overload().lines(node.name()).stream(), breakers(node)))
                .toList();
    }

    private static Stream<String> breakers(NodeReport node) {
        return node.peers().stream()
                .filter(peer -> node.overload().openBreakers.contains(peer.id()))
                .map(peer ->
                        node.name()
                                + " holds back requests for "
                                + peer.name()
                                + ", which is alive and does not answer them");
    }

    List<String> lines(String node) {
        List<String> lines = new ArrayList<>();
        for (Refusals each : refusals)
            lines.add(
                    "%s refuses %d %s per second for table '%s': %s"
                            .formatted(
                                    node, each.perSecond, noun(each.kind), each.table, why(each)));
        for (Queue each : queues)
            if (each.waitMillis >= NOTABLE_WAIT_MILLIS)
                lines.add(
                        "%s delays %d %s for table '%s' by up to %d ms: %s"
                                .formatted(
                                        node,
                                        each.waiting,
                                        noun(each.kind),
                                        each.table,
                                        each.waitMillis,
                                        waitsFor()));
        if (pausedClients > 0)
            lines.add(
                    "%s does not read from %d of its clients until fewer requests wait"
                            .formatted(node, pausedClients));
        return lines;
    }

    private static String noun(String kind) {
        return kind.equals("reads") || kind.equals("writes") ? kind : kind + " requests";
    }

    private String why(Refusals some) {
        return switch (some.reason) {
            case "rate_limit" -> some.limit + " is over its limit; see capstan limit list";
            case "deadline" -> "their deadlines pass while " + waitsFor();
            case "memory" -> "too many wait, and " + waitsFor();
            default -> "more arrive than it can serve, and " + waitsFor();
        };
    }

    private String waitsFor() {
        return "it waits for " + bottleneck;
    }
}
