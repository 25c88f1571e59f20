package io.capstan.cli.trace;

import io.capstan.cli.status.AdminClient;
import io.capstan.cli.status.StatusQuery;
import io.capstan.client.net.Address;
import io.capstan.client.net.security.Credentials;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.trace.TraceContext;
import io.capstan.json.MalformedJson;
import io.capstan.server.health.ClusterReport;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/// Collects the spans of one trace from every node of a cluster.
public final class TraceQuery {
    private static final int NOT_FOUND = 404;

    private final AdminClient pages;
    private final List<NodeSpan> spans = new ArrayList<>();
    private final List<String> silent = new ArrayList<>();

    public TraceQuery(Optional<Credentials> credentials) {
        pages = new AdminClient(credentials);
    }

    /// Empty if no contact answers.
    public Optional<TraceTimeline> of(List<Address> contacts, String trace) {
        return new StatusQuery(pages).of(contacts).map(cluster -> collect(cluster, trace));
    }

    /// Reports the client's latency of a traced request to the first contact that answers.
    public void reportClientSpan(
            List<Address> contacts, TraceContext client, long startMicros, long tookMicros) {
        String part =
                String.format(
                        Locale.ROOT,
                        "%s?span=%s&start_us=%d&took_us=%d",
                        page(client.id()),
                        client.spanId(),
                        startMicros,
                        tookMicros);
        for (Address contact : contacts)
            if (reportClientSpan(AdminClient.defaultAddress(contact), part)) return;
        for (NodeEntry node : pages.nodes(contacts))
            if (!node.adminAddress().isEmpty()
                    && reportClientSpan(Address.parse(node.adminAddress()), part)) return;
    }

    private boolean reportClientSpan(Address admin, String part) {
        return pages.post(admin, part).filter(AdminClient.AdminResponse::isOk).isPresent();
    }

    private static String page(String trace) {
        return "/traces/" + trace;
    }

    private TraceTimeline collect(ClusterReport cluster, String trace) {
        for (ClusterReport.Node node : cluster.nodes()) {
            if (!ask(node.admin(), trace)) silent.add(node.name());
        }
        return new TraceTimeline(trace, spans, silent);
    }

    /// False if the node does not answer.
    private boolean ask(Address admin, String trace) {
        Optional<AdminClient.AdminResponse> answer = pages.get(admin, page(trace));
        if (answer.isEmpty()) return false;
        try {
            if (answer.get().isOk()) spans.addAll(NodeSpan.parse(answer.get().body()));
            return answer.get().isOk() || answer.get().status() == NOT_FOUND;
        } catch (MalformedJson e) {
            return false;
        }
    }
}
