package io.capstan.cli.logs;

import io.capstan.cli.status.AdminClient.AdminResponse;
import io.capstan.client.net.Address;
import io.capstan.server.telemetry.StampedLine;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/// Asks all nodes at once for their new lines, round after round.
///
/// A round does not wait for a node whose last request failed, so a frozen node delays the others
/// once. Its answer counts for the round in which it arrives.
final class ClusterLogReader {
    private final BiFunction<Address, String, CompletableFuture<Optional<AdminResponse>>> pages;
    private final Function<String, NodeLogReader> newReader;
    private final Map<String, NodeLogReader> readers = new TreeMap<>();
    private final Map<String, CompletableFuture<Optional<AdminResponse>>> requests =
            new TreeMap<>();

    /// `pages` starts a request to an admin port. `newReader` makes the reader for a node's name.
    ClusterLogReader(
            BiFunction<Address, String, CompletableFuture<Optional<AdminResponse>>> pages,
            Function<String, NodeLogReader> newReader) {
        this.pages = pages;
        this.newReader = newReader;
    }

    /// `nodes`: the admin address for each name. A node that was missing there for a while goes on
    /// from its cursor.
    List<StampedLine> readRound(Map<String, Address> nodes) {
        nodes.forEach((name, admin) -> {
            NodeLogReader reader = readers.computeIfAbsent(name, newReader);
            if (!requests.containsKey(name))
                requests.put(name, pages.apply(admin, reader.nextPage()));
        });
        List<StampedLine> lines = new ArrayList<>();
        readers.forEach((name, reader) -> {
            CompletableFuture<Optional<AdminResponse>> request = requests.get(name);
            if (request == null || (reader.isFailing() && !request.isDone())) return;
            requests.remove(name);
            lines.addAll(reader.read(request.join()));
        });
        return lines;
    }

    boolean allAreFailing() {
        return readers.values().stream().allMatch(NodeLogReader::isFailing);
    }
}
