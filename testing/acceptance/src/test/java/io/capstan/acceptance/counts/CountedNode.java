package io.capstan.acceptance.counts;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import io.capstan.acceptance.process.ProcessCluster;
import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntConsumer;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;

/// A cluster of one node, with all ports, whose work a [CountingAgent] counts.
final class CountedNode {
    /// `bytecodesByMethod` has means, which include the background work.
    record Measurement(Counts counts, Map<String, Double> bytecodesByMethod) {}

    private static final int PATIENCE_MILLIS = 60_000;

    private final ClusterNode node;
    private final Socket agent;
    private final DataInputStream answers;

    CountedNode(ProcessCluster cluster) throws IOException {
        node = cluster.node(1);
        try (var listener = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            listener.setSoTimeout(PATIENCE_MILLIS);
            cluster.setVariable("CAPSTAN_LOOPS", "1");
            node.useJvmOptions(
                    "-javaagent:" + agentJar(cluster.folder()) + "=" + listener.getLocalPort(),
                    "-Dio.netty.leakDetection.level=disabled",
                    "-Dcapstan.test.lendSmallPhases=false",
                    "-XX:ActiveProcessorCount=2",
                    "-Xmx1g");
            cluster.start(
                    1,
                    "--cql=127.0.0.1:" + cluster.sparePort(1),
                    "--dynamodb=127.0.0.1:" + cluster.sparePort(2),
                    "--etcd=127.0.0.1:" + cluster.sparePort(3),
                    "--redis=127.0.0.1:" + cluster.sparePort(4));
            agent = cluster.closeLater(listener.accept());
        }
        agent.setSoTimeout(PATIENCE_MILLIS);
        answers = new DataInputStream(new BufferedInputStream(agent.getInputStream()));
    }

    /// It has only a manifest: the agent is on the node's class path.
    private static Path agentJar(Path folder) throws IOException {
        var manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Premain-Class", CountingAgent.class.getName());
        Path jar = folder.resolve("agent.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        return jar;
    }

    ClusterNode node() {
        return node;
    }

    /// Gives the node one core, on which a thread that wakes waits for the one that runs. Two
    /// threads that ran side by side would count a change of thread at every step.
    void runThreadsInTurns() throws IOException {
        String core =
                Files.readString(Path.of("/proc/self/status"))
                        .replaceFirst("(?s).*Cpus_allowed_list:\\s*(\\d+).*", "$1");
        run("taskset", "--all-tasks", "--pid", "--cpu-list", core);
        run("chrt", "--all-tasks", "--batch", "--pid", "0");
    }

    private void run(String... words) throws IOException {
        var command = new ProcessBuilder(new ArrayList<>(List.of(words))).redirectErrorStream(true);
        command.command().add(Long.toString(node.pid()));
        Process process = command.start();
        String output = process.inputReader().readAllAsString();
        assertThat(process.onExit().join().exitValue()).as(output).isZero();
    }

    /// Runs the operation with new numbers for each round: `runs` times to fill the caches, and as
    /// often again to count each run.
    Measurement measure(IntConsumer operation, int runs, int round) throws IOException {
        int first = 2 * runs * round;
        for (int i = 0; i < runs; i++) operation.accept(first + i);
        var _ = takeMethods(runs);
        var _ = takeTotals();
        List<Counts> samples = new ArrayList<>();
        for (int i = runs; i < 2 * runs; i++) {
            operation.accept(first + i);
            samples.add(takeTotals());
        }
        return new Measurement(Counts.fifthPercentile(samples), takeMethods(runs));
    }

    private Counts takeTotals() throws IOException {
        agent.getOutputStream().write(CountingAgent.TOTALS);
        return new Counts(answers.readLong(), answers.readLong(), answers.readLong());
    }

    private Map<String, Double> takeMethods(int runs) throws IOException {
        agent.getOutputStream().write(CountingAgent.METHODS);
        Map<String, Double> means = new TreeMap<>();
        for (String name = answers.readUTF(); !name.isEmpty(); name = answers.readUTF())
            means.merge(name, answers.readLong() / (double) runs, Double::sum);
        return means;
    }
}
