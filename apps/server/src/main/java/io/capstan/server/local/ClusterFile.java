package io.capstan.server.local;

import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.node.identity.InitialCluster;
import io.capstan.server.DataFolder;
import io.capstan.server.port.IoErrorText;
import io.capstan.server.port.PortFailure;
import io.capstan.server.port.disk.FileDisk;
import java.io.IOException;
import java.io.Reader;
import java.io.StringWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Properties;

/// The id, native ports and number of regions of a local cluster, in `cluster.properties` of its
/// folder. The file is durable before any node starts, so that a crash during bootstrap does not
/// create a second cluster.
record ClusterFile(ClusterId cluster, List<Integer> ports, int regions) {
    private static final String NAME = DataFolder.CLUSTER_FILE;

    ClusterFile {
        ports = List.copyOf(ports);
    }

    static Optional<ClusterFile> read(Path folder) {
        Path file = folder.resolve(NAME);
        if (!Files.exists(file)) return Optional.empty();
        Properties properties = new Properties();
        try (Reader in = Files.newBufferedReader(file)) {
            properties.load(in);
            ClusterId cluster =
                    new ClusterId(
                            Long.parseUnsignedLong(properties.getProperty("cluster", ""), 16));
            List<Integer> ports = new ArrayList<>();
            for (String port : properties.getProperty("ports", "").split(",", -1))
                ports.add(Integer.valueOf(port));
            int regions = Integer.parseInt(properties.getProperty("regions", "0"));
            return Optional.of(new ClusterFile(cluster, ports, regions));
        } catch (IOException | IllegalArgumentException e) {
            throw new PortFailure(
                    file + " cannot be parsed: " + e.getMessage() + "; choose another folder", e);
        }
    }

    void write(Path folder) {
        Properties properties = new Properties();
        properties.setProperty("cluster", Long.toHexString(cluster.value()));
        properties.setProperty(
                "ports", String.join(",", ports.stream().map(String::valueOf).toList()));
        properties.setProperty("regions", Integer.toString(regions));
        try {
            StringWriter text = new StringWriter();
            properties.store(text, "A local Capstan cluster");
            FileDisk.replaceDurably(
                    folder.resolve(NAME), text.toString().getBytes(StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new PortFailure(
                    "the folder " + folder + " cannot be written: " + IoErrorText.of(e), e);
        }
    }

    /// The nodes n1, n2, … under the ids 1, 2, …
    InitialCluster founding() {
        List<NodeEntry> founders = new ArrayList<>();
        for (int port : ports) {
            int number = founders.size() + 1;
            founders.add(new NodeEntry(new NodeId(number), "n" + number, "127.0.0.1:" + port));
        }
        return new InitialCluster(cluster, founders);
    }
}
