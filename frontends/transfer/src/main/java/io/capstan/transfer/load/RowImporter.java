package io.capstan.transfer.load;

import io.capstan.client.RequestResult;
import io.capstan.client.Requests;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.request.Outcome;
import io.capstan.transfer.read.RowReader;
import io.capstan.transfer.row.KeyValue;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;

/// Stores many rows, a bounded number at once, and counts what became of each.
///
/// It writes each acknowledged key to `acked`, in a line of its own, before it counts the row as
/// settled. So a line there means that the row is stored, whatever happens to this process next.
///
/// It stops reading at the first refusal, since the next row would be refused as well; once
/// outcomes are unknown and nothing has been acknowledged for [#PATIENCE]; and if `acked` cannot be
/// written.
public final class RowImporter {
    /// Without an acknowledgement for so long, the cluster counts as unreachable.
    static final Duration PATIENCE = Duration.ofSeconds(10);

    private final CapstanClient client;
    private final Table table;
    private final AckedKeys acked;
    private final int inFlight;
    private final Semaphore room;
    private final AtomicReference<ImportCounts> counts =
            new AtomicReference<>(ImportCounts.NOTHING);
    private final LongConsumer latencies;
    private final Optional<OpenLoopSchedule> pace;
    private volatile long lastAckNanos = System.nanoTime();

    /// `inFlight`: the most rows that are sent and not settled, at least 1. `pace`: when each row
    /// is due; its latency counts from then, even if it had to wait for others. Empty: each row is
    /// sent as soon as fewer than `inFlight` are on their way. `latencies` gets that of each
    /// acknowledged row, in nanoseconds, on the client's thread.
    public RowImporter(
            CapstanClient client,
            Table table,
            AckedKeys acked,
            int inFlight,
            Optional<OpenLoopSchedule> pace,
            LongConsumer latencies) {
        this.client = client;
        this.table = table;
        this.acked = acked;
        this.inFlight = inFlight;
        this.room = new Semaphore(inFlight);
        this.pace = pace;
        this.latencies = latencies;
    }

    public ImportCounts tally() {
        return counts.get();
    }

    /// Reads all rows and stores them. It returns, or throws a [MalformedRow], once every row that
    /// was sent is settled.
    public ImportCounts run(RowReader rows) throws IOException, InterruptedException {
        try {
            for (Optional<KeyValue> row = rows.next();
                    row.isPresent() && goOn();
                    row = rows.next()) {
                long due = pace.isPresent() ? pace.get().next() : System.nanoTime();
                room.acquire();
                KeyValue sent = row.get();
                client.submit(
                                table.id(),
                                Consistency.LINEARIZABLE,
                                Requests.put(sent.key(), sent.value()))
                        .whenComplete((finished, _) -> settled(sent.key(), due, finished));
            }
        } finally {
            room.acquire(inFlight);
        }
        return counts.get();
    }

    private boolean goOn() {
        ImportCounts now = counts.get();
        boolean silent = System.nanoTime() - lastAckNanos > PATIENCE.toNanos();
        return now.refused() == 0 && acked.problem().isEmpty() && !(silent && now.unknown() > 0);
    }

    /// Runs on the client's thread alone.
    private void settled(Bytes key, long dueNanos, RequestResult finished) {
        counts.set(counts.get().with(finished));
        if (finished.outcome() instanceof Outcome.Done) {
            lastAckNanos = System.nanoTime();
            latencies.accept(lastAckNanos - dueNanos);
            acked.add(key);
        }
        room.release();
    }
}
