package io.capstan.cli.bench;

import io.capstan.bench.kv.CpuMeter;
import io.capstan.cli.status.AdminClient;
import io.capstan.client.net.Address;
import io.capstan.client.net.security.CredentialsException;
import io.capstan.core.catalog.NodeEntry;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Sums the processor time that the nodes of a cluster report at `/metrics`.
///
/// Each node reports its whole process. So the sum is unknown if two nodes share a process, which
/// shows in equal start times, or if a node does not answer.
public final class NodeCpuMeter implements CpuMeter {
    private static final Pattern USED = figure("process_cpu_time_ns_total");
    private static final Pattern STARTED = figure("process_start_time_seconds");

    private final List<Address> nodes;
    private final AdminClient pages;

    /// `nodes`: all nodes in the catalog.
    public NodeCpuMeter(List<NodeEntry> nodes, AdminClient pages) {
        this.pages = pages;
        this.nodes = nodes.stream().map(AdminClient::addressOf).toList();
    }

    private static Pattern figure(String name) {
        return Pattern.compile("(?m)^" + name + " (\\S+)$");
    }

    @Override
    public OptionalDouble seconds() {
        try {
            return ask();
        } catch (CredentialsException mayNotReadMetrics) {
            return OptionalDouble.empty();
        }
    }

    private OptionalDouble ask() {
        List<String> told = new ArrayList<>();
        for (Address node : nodes) {
            Optional<AdminClient.AdminResponse> answer = pages.get(node, "/metrics");
            if (answer.filter(AdminClient.AdminResponse::isOk).isEmpty())
                return OptionalDouble.empty();
            told.add(answer.get().body());
        }
        return sum(told);
    }

    static OptionalDouble sum(List<String> pages) {
        TreeSet<Double> starts = new TreeSet<>();
        double used = 0;
        for (String page : pages) {
            OptionalDouble nanos = of(USED, page);
            OptionalDouble started = of(STARTED, page);
            boolean known = nanos.isPresent() && started.isPresent();
            if (!known || !starts.add(started.getAsDouble())) return OptionalDouble.empty();
            used += nanos.getAsDouble() / CpuMeter.NANOS;
        }
        return OptionalDouble.of(used);
    }

    private static OptionalDouble of(Pattern figure, String page) {
        Matcher found = figure.matcher(page);
        if (!found.find()) return OptionalDouble.empty();
        try {
            return OptionalDouble.of(Double.parseDouble(found.group(1)));
        } catch (NumberFormatException e) {
            return OptionalDouble.empty();
        }
    }
}
