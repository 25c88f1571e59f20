package io.capstan.console.table;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Receipt;
import io.capstan.client.net.Response;
import io.capstan.client.net.Table;
import io.capstan.client.net.TableWithReceipts;
import io.capstan.console.access.ClusterAccess;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/// Measures the latency and staleness of reads at every level that a table serves.
///
/// One session keeps writing a new row through this node, and deletes it at the end. Meanwhile one
/// session for each level reads the row through another node. Tables that must not get such a row
/// are only read: those of SQL and the catalog, and those that keep siblings or CRDTs.
public final class LevelComparison {
    private static final long DURATION_NANOS = 2_000_000_000L;
    private static final long MAX_PAUSE_NANOS = 30_000_000;
    private static final Duration DEADLINE = Duration.ofSeconds(1);
    private static final Duration ROW_TTL = Duration.ofMinutes(1);

    /// `reader`: the name of the node that the readers use.
    public record Request(String table, String reader) {}

    /// Staleness is only measured if there were `writes`. `writeError`: why the last write that
    /// failed did so.
    public record Report(int writes, String writeError, List<Measurement> levels) {}

    /// `provenMillis`: the greatest age that a receipt admitted; empty unless all had a bound.
    public record Measurement(
            String level,
            int answered,
            int refused,
            double medianMillis,
            double p95Millis,
            long stale,
            double maxStalenessMillis,
            Optional<Long> provenMillis) {}

    private record Read(Receipt receipt, long stalenessNanos) {}

    private final Bytes key = Bytes.utf8("console-probe/" + UUID.randomUUID());
    private final AcknowledgedWrites acknowledged = new AcknowledgedWrites();
    private final Table table;
    private int writes;
    private String writeError = "";

    public LevelComparison(CapstanClient writer, String table) {
        this.table = RowRequests.open(writer, table).withDeadline(DEADLINE);
    }

    /// `readers` opens a new session each time.
    public Report measure(Supplier<CapstanClient> readers) {
        List<Consistency> levels =
                TableGuarantees.levels(table.entry()).stream()
                        .filter(level -> TableGuarantees.refusal(table.entry(), level).isEmpty())
                        .toList();
        CompletableFuture<List<Measurement>> reading =
                CompletableFuture.supplyAsync(
                        () -> ClusterAccess.allAtOnce(levels, level -> read(readers, level)),
                        Thread::startVirtualThread);
        if (RowRequests.isEditable(table.entry())
                && !TableGuarantees.keepsConcurrentWrites(table.entry())) writeDuring(reading);
        return new Report(writes, writeError, reading.join());
    }

    /// The row also expires, in case a partition prevents its deletion.
    private void writeDuring(Future<?> reading) {
        try {
            for (; !reading.isDone(); pause()) {
                Outcome.Done done =
                        table.withTtl(ROW_TTL)
                                .withReceipts()
                                .put(key, Bytes.utf8("" + writes))
                                .value();
                acknowledged.add(done.stamp(), System.nanoTime());
                writes++;
            }
            table.delete(key);
        } catch (CapstanException failure) {
            writeError = String.valueOf(failure.getMessage());
        }
    }

    private Measurement read(Supplier<CapstanClient> readers, Consistency level) {
        List<Read> reads = new ArrayList<>();
        int refused = 0;
        try (CapstanClient client = readers.get()) {
            TableWithReceipts own = RowRequests.open(client, table.name()).withReceipts();
            for (long start = System.nanoTime();
                    System.nanoTime() - start < DURATION_NANOS;
                    pause()) {
                try {
                    reads.add(readOnce(own, level));
                } catch (CapstanException _) {
                    refused++;
                }
            }
        }
        return summarize(level, reads, refused);
    }

    private Read readOnce(TableWithReceipts own, Consistency level) {
        long beganNanos = System.nanoTime();
        Response<Optional<Row>> answer = own.get(key, ReadOptions.at(level).withDeadline(DEADLINE));
        HybridTime version = answer.value().map(Row::version).orElse(HybridTime.ZERO);
        return new Read(answer.receipt(), acknowledged.stalenessNanos(version, beganNanos));
    }

    private static Measurement summarize(Consistency level, List<Read> reads, int refused) {
        long[] took =
                reads.stream()
                        .mapToLong(read -> read.receipt().took().toNanos())
                        .sorted()
                        .toArray();
        long[] stale =
                reads.stream()
                        .mapToLong(Read::stalenessNanos)
                        .filter(nanos -> nanos > 0)
                        .sorted()
                        .toArray();
        List<Long> bounds =
                reads.stream()
                        .flatMap(read -> read.receipt().staleness().stream())
                        .map(Duration::toMillis)
                        .toList();
        return new Measurement(
                level.toString(),
                reads.size(),
                refused,
                quantileMillis(took, 0.5),
                quantileMillis(took, 0.95),
                stale.length,
                quantileMillis(stale, 1),
                bounds.size() == reads.size()
                        ? bounds.stream().max(Long::compare)
                        : Optional.empty());
    }

    private static double quantileMillis(long[] sortedNanos, double quantile) {
        return sortedNanos.length == 0
                ? 0
                : sortedNanos[(int) Math.ceil(quantile * sortedNanos.length) - 1] / 1e6;
    }

    /// Random, so that reads meet writes at every distance.
    private static void pause() {
        LockSupport.parkNanos(ThreadLocalRandom.current().nextLong(MAX_PAUSE_NANOS));
    }
}
