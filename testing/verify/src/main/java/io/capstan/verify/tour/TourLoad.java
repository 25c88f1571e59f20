package io.capstan.verify.tour;

import io.capstan.verify.live.LiveCluster;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// The load of the tour: one client for each node and table, all running until the end. It prints
/// one line per second, with columns for each table: first the connected nodes, then the isolated
/// one.
final class TourLoad implements AutoCloseable {
    private final List<TourClient> connections = new ArrayList<>();
    private final List<LoadSample> samples = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();
    private final CountDownLatch over = new CountDownLatch(1);
    private final List<TourTable> tables;
    private final PartitionSides sides;
    private int seconds;

    TourLoad(LiveCluster cluster, List<TourTable> tables, PartitionSides sides) {
        this.tables = tables;
        this.sides = sides;
        for (TourTable table : tables) {
            LoadSample together = new LoadSample();
            LoadSample alone = new LoadSample();
            samples.addAll(List.of(together, alone));
            for (int node = 1; node <= cluster.size(); node++)
                begin(
                        new TourClient(node, cluster.address(node), table),
                        node == sides.isolated() ? alone : together);
        }
    }

    private void begin(TourClient visitor, LoadSample sample) {
        connections.add(visitor);
        threads.add(
                Thread.ofVirtual()
                        .start(() -> {
                            try {
                                visitor.work(over, sample);
                            } catch (InterruptedException e) {
                                Thread.currentThread().interrupt();
                            }
                        }));
    }

    /// The headers of the columns of [#awaitSecond].
    List<String> header() {
        return List.of(
                line("", tables.getFirst().name(), "", tables.getLast().name(), ""),
                line(
                        "second",
                        sides.majorityNames(),
                        sides.isolatedName(),
                        sides.majorityNames(),
                        sides.isolatedName()));
    }

    /// Waits for a second and returns its line.
    String awaitSecond() throws InterruptedException {
        var _ = over.await(1, TimeUnit.SECONDS);
        List<String> looks = samples.stream().map(LoadSample::summarizeAndReset).toList();
        return line(
                Integer.toString(++seconds),
                looks.get(0),
                looks.get(1),
                looks.get(2),
                looks.get(3));
    }

    private static String line(String first, String a, String b, String c, String d) {
        return String.format(Locale.ROOT, "  %6s  %-17s%-17s  %-17s%s", first, a, b, c, d)
                .stripTrailing();
    }

    /// Ends the load; returns when every client has received its last response.
    void end() throws InterruptedException {
        over.countDown();
        for (Thread thread : threads) thread.join();
    }

    @Override
    public void close() {
        over.countDown();
        connections.forEach(TourClient::close);
    }
}
