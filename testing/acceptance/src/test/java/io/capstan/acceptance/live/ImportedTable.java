package io.capstan.acceptance.live;

import static io.capstan.acceptance.Retries.within;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.Unchecked;
import io.capstan.acceptance.process.Commands;
import io.capstan.acceptance.process.Invocation;
import io.capstan.acceptance.process.ProcessCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// A key-value table that `kv import` fills, and the record of which rows were acknowledged.
final class ImportedTable {
    private final ProcessCluster cluster;
    private final String name;
    private final Path acknowledged;
    private final List<Rows> sent = new CopyOnWriteArrayList<>();

    ImportedTable(ProcessCluster cluster, String name) {
        this.cluster = cluster;
        this.name = name;
        acknowledged = Unchecked.get(() -> Files.createTempFile(cluster.folder(), name, ".acked"));
    }

    String name() {
        return name;
    }

    void load(Rows rows) {
        importOf(rows, cluster.commands(), "").start().succeeds();
    }

    Invocation importOf(Rows rows, Commands through, String options) {
        sent.add(rows);
        return through.command(
                "kv import --format tab " + options,
                rows.writeIn(cluster.folder()),
                "--table",
                name,
                "--acked",
                acknowledged);
    }

    private List<String> acknowledgedKeys() {
        return Unchecked.get(() -> Files.readAllLines(acknowledged));
    }

    /// Waits until so many further rows are acknowledged.
    void awaitMore(int rows) {
        int wanted = acknowledgedKeys().size() + rows;
        within(
                40,
                () ->
                        assertThat(acknowledgedKeys().size())
                                .as("acknowledged rows")
                                .isGreaterThanOrEqualTo(wanted));
    }

    void assertNothingIsLost() {
        assertNothingIsLost(cluster.commands());
    }

    /// Every acknowledged row is there, with its value.
    void assertNothingIsLost(Commands through) {
        Set<String> keys = Set.copyOf(acknowledgedKeys());
        Set<UUID> stored =
                digestsOfLines(through.command("kv scan --table", name).start().outputFile());
        Stream<String> lost =
                sent.stream()
                        .flatMap(Rows::lines)
                        .filter(row -> keys.contains(keyOf(row)) && !stored.contains(digest(row)))
                        .map(ImportedTable::keyOf);
        assertThat(lost.limit(20)).as("missing or wrong rows of %s", name).isEmpty();
    }

    void assertReplicasBecomeEqual() {
        cluster.commands().succeeds("shard verify --wait 60", name);
    }

    private static Set<UUID> digestsOfLines(Path file) {
        try (Stream<String> lines = Files.lines(file)) {
            return lines.map(ImportedTable::digest).collect(Collectors.toSet());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The rows themselves may not fit into the heap.
    private static UUID digest(String row) {
        return UUID.nameUUIDFromBytes(row.getBytes(UTF_8));
    }

    private static String keyOf(String row) {
        return row.substring(0, row.indexOf('\t'));
    }
}
