package io.capstan.verify.live;

import io.capstan.client.ClientOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.recording.operation.RunHistory;
import io.capstan.verify.judge.RunRecord;
import io.capstan.verify.live.host.Host;
import io.capstan.verify.live.host.HostFailure;
import io.capstan.verify.live.host.HostNetwork;
import io.capstan.verify.live.wire.WireFailure;
import io.capstan.verify.plan.FaultKind;
import io.capstan.verify.plan.RunSettings;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/// Runs a complete verification: starts the nodes, creates the table, runs the [FaultRun], and
/// stops everything that it started.
public final class VerifyRun {
    private static final Duration TABLE_PATIENCE = Duration.ofSeconds(60);

    private VerifyRun() {}

    /// Runs the verification. `folder` receives data and logs; `progress` receives a line from time
    /// to time. Throws a [LiveRunException] if the run cannot start.
    public static RunRecord of(
            RunSettings settings,
            LiveWorkload workload,
            NodeCommandLine launch,
            Path folder,
            Consumer<String> progress)
            throws InterruptedException {
        if (!settings.onHosts())
            return run(settings, workload, launch, folder, progress, Optional.empty());
        try (HostNetwork network = new HostNetwork(folder)) {
            network.connectThisProcess();
            List<Host> hosts =
                    IntStream.rangeClosed(1, settings.nodes()).mapToObj(network::host).toList();
            try {
                return run(settings, workload, launch, folder, progress, Optional.of(network));
            } finally {
                hosts.forEach(host -> keepFiles(host, progress));
            }
        }
    }

    /// A failure of this must not hide the verdict.
    private static void keepFiles(Host host, Consumer<String> progress) {
        try {
            host.keepFiles();
        } catch (HostFailure e) {
            progress.accept("a node's data was not kept: " + e.getMessage());
        }
    }

    private static RunRecord run(
            RunSettings settings,
            LiveWorkload workload,
            NodeCommandLine launch,
            Path folder,
            Consumer<String> progress,
            Optional<HostNetwork> hosts)
            throws InterruptedException {
        boolean heldDisk = settings.faults().contains(FaultKind.DISK);
        Optional<WireTable> wire = workload.wireTable();
        LiveCluster cluster =
                new LiveCluster(
                        launch,
                        folder,
                        settings.nodes(),
                        heldDisk,
                        wire.map(WireTable::frontend),
                        wire.map(WireTable::localities).orElse(List.of()),
                        hosts);
        Thread hook = new Thread(cluster::close);
        Runtime.getRuntime().addShutdownHook(hook);
        try (cluster) {
            progress.accept("starting " + settings.nodes() + " nodes");
            cluster.startAll();
            if (wire.isEmpty()) table(cluster, RunHistory.TABLE, settings.policy());
            else {
                wire.get().create(cluster);
                progress.accept(wire.get().card().format(RunHistory.TABLE));
            }
            return new FaultRun(settings, workload, cluster, prepare(cluster, workload), progress)
                    .run();
        } finally {
            Runtime.getRuntime().removeShutdownHook(hook);
        }
    }

    /// The result only names the table, since its client is closed.
    private static Table prepare(LiveCluster cluster, LiveWorkload workload) {
        try (CapstanClient client =
                new CapstanClient(cluster.addresses(), ClientOptions.DEFAULT, TABLE_PATIENCE)) {
            Table table =
                    client.table(
                            workload.wireTable()
                                    .map(WireTable::storedName)
                                    .orElse(RunHistory.TABLE));
            workload.prepare(client, table);
            return table;
        } catch (CapstanException | WireFailure e) {
            throw new LiveRunException("cannot prepare the table: " + e.getMessage(), e);
        }
    }

    /// Creates the table and waits until all its shards answer.
    public static TableId table(LiveCluster cluster, String name, TablePolicy policy) {
        try (CapstanClient client =
                new CapstanClient(cluster.addresses(), ClientOptions.DEFAULT, TABLE_PATIENCE)) {
            create(client, name, policy);
            var table = client.table(name);
            table.scan(Bytes.EMPTY, Bytes.utf8(" "), _ -> {});
            return table.id();
        } catch (CapstanException e) {
            throw new LiveRunException("cannot create the table: " + e.getMessage(), e);
        }
    }

    private static void create(CapstanClient client, String name, TablePolicy policy) {
        try {
            client.createTable(name, policy);
        } catch (CapstanException e) {
            // A retry may find the table that the first attempt created.
            boolean there = e.isUnknown() || e.is(ErrorCode.TABLE_EXISTS);
            if (!there) throw e;
        }
    }
}
