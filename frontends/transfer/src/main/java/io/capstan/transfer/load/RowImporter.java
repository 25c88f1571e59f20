package io.capstan.transfer.load;

import io.capstan.client.ClientOptions;
import io.capstan.client.FinishedRequest;
import io.capstan.client.Requests;
import io.capstan.client.net.BlockWriter;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
import io.capstan.transfer.read.RowReader;
import io.capstan.transfer.row.KeyValue;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;

/// Stores many rows, in blocks or a bounded number of single puts at once, and counts what became
/// of each.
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
    private final Optional<BlockImport> blocks;
    private volatile long lastAckNanos = System.nanoTime();

    /// `inFlight`: the most rows that are sent and not settled, at least 1; with it or a `pace`,
    /// each row is a request of its own. `pace`: when each row is due; its latency counts from
    /// then, even if it had to wait for others. Empty: each row is sent as soon as fewer than
    /// `inFlight` are on their way. `latencies` gets that of each acknowledged row, in nanoseconds,
    /// on the client's thread.
    public RowImporter(
            CapstanClient client,
            Table table,
            AckedKeys acked,
            OptionalInt inFlight,
            Optional<OpenLoopSchedule> pace,
            LongConsumer latencies) {
        this.client = client;
        this.table = table;
        this.acked = acked;
        this.inFlight = inFlight.orElse(ClientOptions.WINDOW);
        this.room = new Semaphore(this.inFlight);
        this.pace = pace;
        this.latencies = latencies;
        boolean inBlocks = inFlight.isEmpty() && pace.isEmpty() && BlockWriter.takesBlocks(table);
        blocks = inBlocks ? Optional.of(new BlockImport(client, table, this)) : Optional.empty();
    }

    public ImportCounts tally() {
        return counts.get();
    }

    /// The input for [#run] if that may have to wait for more: no row waits with it.
    public InputStream sendingBeforeReads(InputStream pipe) {
        return new FilterInputStream(pipe) {
            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                blocks.ifPresent(BlockImport::sendOpen);
                return super.read(target, offset, length);
            }
        };
    }

    /// Reads all rows and stores them. It returns, or throws a [MalformedRow], once every row that
    /// was sent is settled.
    public ImportCounts run(RowReader rows) throws IOException, InterruptedException {
        try {
            for (Optional<KeyValue> row = rows.next();
                    row.isPresent() && goOn();
                    row = rows.next()) {
                var put = new Mutation.Put(row.get().key(), row.get().value());
                if (blocks.isPresent()) blocks.get().add(put);
                else sendAlone(List.of(put));
            }
        } finally {
            blocks.ifPresent(BlockImport::flush);
            room.acquire(inFlight);
        }
        return counts.get();
    }

    private void sendAlone(List<Mutation> row) throws InterruptedException {
        long due = pace.isPresent() ? pace.get().next() : System.nanoTime();
        room.acquire();
        submit(row)
                .whenComplete((finished, _) -> {
                    settled(row, due, finished);
                    room.release();
                });
    }

    CompletionStage<FinishedRequest> submit(List<Mutation> rows) {
        return client.send(
                table.id(), Consistency.LINEARIZABLE, Requests.operation(List.of(), rows));
    }

    boolean goOn() {
        ImportCounts now = counts.get();
        boolean silent = System.nanoTime() - lastAckNanos > PATIENCE.toNanos();
        return now.refused() == 0 && acked.problem().isEmpty() && !(silent && now.unknown() > 0);
    }

    /// Runs on the client's thread, or on the importing one if the answer was there first.
    synchronized void settled(List<Mutation> rows, long dueNanos, FinishedRequest finished) {
        counts.updateAndGet(before -> before.with(finished, rows.size()));
        if (finished.outcome() instanceof Outcome.Done) {
            lastAckNanos = System.nanoTime();
            latencies.accept(lastAckNanos - dueNanos);
            acked.add(rows);
        }
    }
}
