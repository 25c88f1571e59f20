package io.capstan.console.lab;

import io.capstan.client.net.CapstanClient;
import io.capstan.console.access.ClusterAccess;
import io.capstan.console.cluster.ClusterSample;
import io.capstan.console.cluster.ClusterSampler;
import io.capstan.console.fault.FaultChange;
import io.capstan.console.fault.NodeFaults;
import io.capstan.console.http.EventFeed;
import io.capstan.console.http.Json;
import io.capstan.console.http.RequestRefusedException;
import io.capstan.console.table.TableGuarantees;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.kernel.protocol.ReplicationProtocol;
import io.capstan.node.Protocols;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/// The fault lab of one node's console: passes changes of faults to all nodes, and runs clients on
/// the sample tables while somebody watches. Verdicts and recorded faults stay until [#reset], or
/// until the nodes or sample tables change.
public final class FaultLab implements EventFeed.Source {
    private static final Duration INTERVAL = Duration.ofMillis(500);

    /// A restarting node closes its admin port for a moment.
    private static final long DELIVERY_NANOS = 5_000_000_000L;

    private static final long RETRY_NANOS = 100_000_000;

    /// `obstacle`: why the lab cannot run; empty if it can. `faults`: those of the lanes' time.
    /// `protocols`: those of which the lab has no table yet.
    record Event(
            String obstacle,
            boolean lacksTables,
            List<String> protocols,
            List<TableExperiment.View> tables,
            long timeMillis,
            List<FaultTimeline.Phase> faults) {}

    /// Names the protocol of a table to add.
    public record NewTable(String protocol) {}

    private final ClusterSampler sampler;
    private final ClusterAccess access;
    private List<NodeEntry> nodes = List.of();
    private List<TableEntry> tables = List.of();
    private List<TableExperiment> experiments = List.of();
    private FaultTimeline timeline = new FaultTimeline();

    public FaultLab(ClusterSampler sampler, ClusterAccess access) {
        this.sampler = sampler;
        this.access = access;
    }

    /// Nodes that the change does not name get it too, so that all faults end at the same time.
    public void change(FaultChange change) {
        ClusterSample sample = sampler.current();
        Set<String> concerned = change.names();
        concerned.forEach(sample::node);
        if (!concerned.isEmpty()) requireNoObstacle(sample);
        for (ClusterSample.Node node : sample.nodes())
            if (change.heal() && !node.refusesFaults()) concerned.add(node.name());
        observe(sample);
        List<Optional<NodeFaults.Report>> answers =
                ClusterAccess.allAtOnce(
                        sample.nodes(),
                        node -> deliver(change, node, concerned.contains(node.name())));
        Map<String, NodeFaults.Report> reports = byName(sample, answers);
        record(System.currentTimeMillis(), reports);
        sampler.refresh();
        List<String> missed =
                concerned.stream().filter(name -> !reports.containsKey(name)).toList();
        if (!missed.isEmpty())
            throw RequestRefusedException.silent(
                    "the change reached all nodes but "
                            + String.join(", ", missed)
                            + "; check that their processes run and their admin ports are"
                            + " reachable");
    }

    private Optional<NodeFaults.Report> deliver(
            FaultChange change, ClusterSample.Node node, boolean retries) {
        for (long startNanos = System.nanoTime(); ; LockSupport.parkNanos(RETRY_NANOS)) {
            Optional<String> answer =
                    access.callAdmin(
                            node.entry().adminAddress(),
                            "/console/api/node/faults",
                            Json.print(change));
            if (answer.isPresent() || !retries || System.nanoTime() - startNanos > DELIVERY_NANOS)
                return answer.map(json -> Json.parse(json, NodeFaults.Report.class));
        }
    }

    static void requireNoObstacle(ClusterSample sample) {
        String obstacle = obstacle(sample);
        if (!obstacle.isEmpty()) throw RequestRefusedException.forbidden(obstacle);
    }

    private static String obstacle(ClusterSample sample) {
        if (sample.nodes().size() > PolicyOptions.MAX_REPLICAS)
            return "the fault lab supports at most " + PolicyOptions.MAX_REPLICAS + " nodes";
        for (ClusterSample.Node node : sample.nodes())
            if (node.refusesFaults())
                return node.name()
                        + " does not allow faults; start every node with --faults-allowed";
        for (TableEntry table : sampleTables(sample))
            if (TableGuarantees.keepsConcurrentWrites(table))
                return "the table "
                        + table.name()
                        + " keeps concurrent writes, so its reads cannot be judged at a level; drop it to"
                        + " use the fault lab";
        return "";
    }

    private static List<TableEntry> sampleTables(ClusterSample sample) {
        return Stream.concat(
                        SampleTables.names().stream(),
                        Protocols.ALL.stream().map(SampleTables::nameFor))
                .flatMap(
                        name -> sample.tables().stream().filter(table -> table.name().equals(name)))
                .toList();
    }

    public void createTables() {
        ClusterSample sample = sampler.current();
        requireNoObstacle(sample);
        try (CapstanClient client =
                access.connectAsNode(access.address(), CapstanClient.DEFAULT_DEADLINE)) {
            new SampleTables(
                            client, Math.min(sample.nodes().size(), TablePolicy.DEFAULT.replicas()))
                    .createAndAwait();
        }
    }

    public void addTable(NewTable request) {
        ClusterSample sample = sampler.current();
        requireNoObstacle(sample);
        ReplicationProtocol<?> protocol =
                Protocols.named(request.protocol())
                        .orElseThrow(() ->
                                RequestRefusedException.invalid(
                                        "there is no protocol '"
                                                + request.protocol()
                                                + "'; there are "
                                                + Protocols.names()));
        int needed = protocol.rules().defaultReplicas();
        if (needed > sample.nodes().size())
            throw RequestRefusedException.invalid(
                    "a "
                            + protocol.name()
                            + " table needs "
                            + needed
                            + " nodes; add more, or start the demo with --nodes "
                            + needed);
        try (CapstanClient client =
                access.connectAsNode(access.address(), CapstanClient.DEFAULT_DEADLINE)) {
            SampleTables.add(client, protocol);
        }
        sampler.refresh();
    }

    private List<String> tableNames() {
        return tables.stream().map(TableEntry::name).toList();
    }

    private synchronized void observe(ClusterSample sample) {
        // Nodes publish their admin addresses some time after their start.
        List<NodeEntry> present =
                sample.nodes().stream()
                        .map(node ->
                                new NodeEntry(
                                        node.entry().id(), node.name(), node.entry().address()))
                        .toList();
        if (!present.equals(nodes) || !sampleTables(sample).equals(tables)) {
            nodes = present;
            tables = sampleTables(sample);
            reset();
        }
        record(
                sample.timeMillis(),
                byName(sample, sample.nodes().stream().map(ClusterSample.Node::faults).toList()));
    }

    private synchronized void record(long timeMillis, Map<String, NodeFaults.Report> reports) {
        timeline.add(timeMillis, reports);
    }

    private static Map<String, NodeFaults.Report> byName(
            ClusterSample sample, List<Optional<NodeFaults.Report>> answers) {
        Map<String, NodeFaults.Report> reports = new TreeMap<>();
        for (int i = 0; i < answers.size(); i++) {
            String name = sample.nodes().get(i).name();
            answers.get(i).ifPresent(report -> reports.put(name, report));
        }
        return reports;
    }

    /// Forgets the operations, verdicts and faults so far.
    public synchronized void reset() {
        idle();
        experiments = tables.stream().map(table -> new TableExperiment(table, nodes)).toList();
        timeline = new FaultTimeline();
    }

    public synchronized String scenario(String table) {
        ClusterSample sample = sampler.current();
        requireNoObstacle(sample);
        observe(sample);
        if (!tableNames().contains(table))
            throw RequestRefusedException.invalid(
                    "the tables of the fault lab are " + tableNames());
        return new ScenarioWriter(
                        sample.table(table),
                        nodes.stream().map(NodeEntry::name).toList(),
                        timeline.phases(),
                        System.currentTimeMillis())
                .text();
    }

    @Override
    public synchronized Object next() {
        ClusterSample sample = sampler.current();
        observe(sample);
        String obstacle = obstacle(sample);
        if (obstacle.isEmpty()) experiments.forEach(experiment -> experiment.start(access));
        else idle();
        long now = System.currentTimeMillis();
        List<FaultTimeline.Phase> phases = timeline.phases();
        long earlier =
                phases.stream()
                        .filter(phase -> phase.startMillis() < now - RecentAnswers.WINDOW_MILLIS)
                        .count();
        return new Event(
                obstacle,
                !tableNames().containsAll(SampleTables.names()),
                missingProtocols(),
                experiments.stream().map(TableExperiment::view).toList(),
                now,
                phases.stream().skip(Math.max(0, earlier - 1)).toList());
    }

    private List<String> missingProtocols() {
        List<String> shown = tables.stream().map(table -> table.policy().replication()).toList();
        return Protocols.names().stream().filter(name -> !shown.contains(name)).toList();
    }

    @Override
    public Duration interval() {
        return INTERVAL;
    }

    @Override
    public synchronized void idle() {
        experiments.forEach(TableExperiment::stop);
    }
}
