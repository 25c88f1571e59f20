package io.capstan.client.net;

import io.capstan.client.ReadOptions;
import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.PackedPuts;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.wire.PutPacker;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/// Writes many rows to a table in **blocks**: sorted rows of one shard, of which several are in
/// flight. For one thread.
///
/// Where the shards begin is only a hint. A block is an ordinary write, so it takes effect once
/// however often it arrives, and the node divides one that a split has spread over two shards.
///
/// A block that is refused for overload goes out again, after later ones. So give it a key twice
/// only with a [#flush] in between.
@Internal
public final class BlockWriter {

    /// Sends one block. A [CapstanException] in the result ends the writer's work.
    @FunctionalInterface
    public interface Sender {
        CompletionStage<?> send(List<Mutation> block);
    }

    /// A block is sent when it has the most rows of a command, or this many bytes.
    private static final int BLOCK_BYTES = 512 << 10;

    /// With so many blocks in flight, or a full [BlockWindow], the writer waits for the oldest.
    private static final int MAX_BLOCKS_IN_FLIGHT = 64;

    /// With so many bytes in the open blocks of all shards, these are sent as they are.
    private static final int MAX_OPEN_BYTES = 8 << 20;

    /// What the objects of a row take beside its key and value.
    private static final int ROW_OVERHEAD_BYTES = 96;

    /// After this time a block that is still refused for overload fails.
    private static final Duration OVERLOAD_PATIENCE = Duration.ofMinutes(1);

    private static final Duration LISTING_INTERVAL = Duration.ofSeconds(2);
    private static final long CHECK_MILLIS = 50;

    private record RoutedRow(Bytes routingKey, Mutation write) {}

    private record SentBlock(List<Mutation> rows, int bytes, CompletableFuture<Duration> latency) {}

    /// Its rows are packed for as long as they are plain puts with ascending keys.
    private static final class OpenBlock {
        final List<RoutedRow> rows = new ArrayList<>();
        PutPacker packed = new PutPacker(0, 0);
        int bytes;
    }

    private final CapstanClient client;
    private final Table table;
    private final Partitioning partitioning;
    private final Sender sender;
    private final Runnable whileWaiting;
    private final int blockRows;
    private int packedRows;

    /// By the start of each shard.
    private final TreeMap<Bytes, OpenBlock> open = new TreeMap<>();

    private final Deque<SentBlock> inFlight = new ArrayDeque<>();
    private final BlockWindow window = new BlockWindow();
    private @Nullable OpenBlock latest;
    private KeyRange latestShard = KeyRange.ALL;
    private long openBytes;
    private long bytesInFlight;
    private long nextListingNanos;
    private boolean needsListing = true;
    private boolean wasListed;

    /// `whileWaiting` runs several times a second during every wait, and may end it by throwing.
    public BlockWriter(CapstanClient client, Table table, Sender sender, Runnable whileWaiting) {
        this.client = client;
        this.table = table;
        this.partitioning = table.policy().partitioning();
        this.sender = sender;
        this.whileWaiting = whileWaiting;
        blockRows = takesBlocks(table) ? Command.MAX_PARTS : 1;
        packedRows = blockRows;
        open.put(Bytes.EMPTY, new OpenBlock());
    }

    /// Call it if the sender makes a [Command.EvaluatedWrite] of each block, and the cluster allows
    /// [io.capstan.core.format.Feature#LONG_BLOCKS].
    public void useLongBlocks() {
        packedRows = PackedPuts.MAX_PUTS;
    }

    /// Tables that keep concurrent values or agree on each row take one row in a request.
    public static boolean takesBlocks(Table table) {
        return table.policy()
                .quorum()
                .filter(policy ->
                        (policy.conflict() != ConflictRule.LWW
                                        && policy.conflict() != ConflictRule.CELLS)
                                || policy.conditional())
                .isEmpty();
    }

    public void add(Mutation write) {
        if (needsListing) listShards();
        Bytes routingKey = partitioning.routingKey(write.key());
        OpenBlock block = blockOf(routingKey);
        int bytes = ROW_OVERHEAD_BYTES + write.key().length();
        if (write instanceof Mutation.Put put) bytes += put.value().length();
        if (!packs(block, write)) {
            if (block.packed.size() >= blockRows) send(block, false);
            if (!packs(block, write)) block.rows.add(new RoutedRow(routingKey, write));
        }
        block.bytes += bytes;
        openBytes += bytes;
        int maxRows = block.rows.isEmpty() ? packedRows : blockRows;
        if (block.rows.size() + block.packed.size() >= maxRows || block.bytes >= BLOCK_BYTES)
            send(block, true);
        else if (openBytes >= MAX_OPEN_BYTES) sendOpen();
    }

    private OpenBlock blockOf(Bytes routingKey) {
        if (!latestShard.contains(routingKey) || latest == null) {
            Bytes start = Objects.requireNonNull(open.floorKey(routingKey));
            latestShard =
                    new KeyRange(
                            start, Objects.requireNonNullElse(open.higherKey(start), Bytes.EMPTY));
            latest = Objects.requireNonNull(open.get(start));
        }
        return latest;
    }

    private boolean packs(OpenBlock block, Mutation write) {
        return partitioning == Partitioning.RANGE
                && block.rows.isEmpty()
                && write instanceof Mutation.Put put
                && put.context().isEmpty()
                && !put.expires()
                && block.packed.add(put.key(), put.value());
    }

    /// Sends the blocks that are not full yet.
    public void sendOpen() {
        open.values().forEach(block -> send(block, false));
    }

    /// Returns when all rows are acknowledged.
    public void flush() {
        sendOpen();
        while (!inFlight.isEmpty()) awaitOldest();
    }

    /// Any node's catalog will do once it has the table: nodes divide blocks at later bounds.
    private void listShards() {
        sendOpen();
        List<Bytes> starts = shardStarts(ReadOptions.at(Consistency.EVENTUAL));
        if (starts.isEmpty() && !wasListed) starts = shardStarts(ReadOptions.DEFAULT);
        if (!starts.isEmpty()) open.tailMap(Bytes.EMPTY, false).clear();
        starts.forEach(start -> open.put(start, new OpenBlock()));
        latest = null;
        wasListed = true;
        needsListing = false;
        nextListingNanos = client.runtime().monotonicNanos() + LISTING_INTERVAL.toNanos();
    }

    private List<Bytes> shardStarts(ReadOptions options) {
        try {
            return client.catalog(options).shards().stream()
                    .filter(shard -> shard.table().equals(table.id()))
                    .map(shard -> shard.range().from())
                    .toList();
        } catch (CapstanException unavailable) {
            if (!wasListed) throw unavailable;
            return List.of();
        }
    }

    private void send(OpenBlock block, boolean isFull) {
        if (block.bytes == 0) return;
        while (isWindowFull()) awaitOldest();
        List<Mutation> rows = takeRows(block, isFull);
        inFlight.add(new SentBlock(rows, block.bytes, sendTimed(rows)));
        bytesInFlight += block.bytes;
        openBytes -= block.bytes;
        block.bytes = 0;
        needsListing |= client.runtime().monotonicNanos() - nextListingNanos > 0;
    }

    /// After a full block, the next one will probably be as large.
    private static List<Mutation> takeRows(OpenBlock block, boolean isFull) {
        List<Mutation> first = block.packed.finish();
        block.packed =
                isFull && first instanceof PackedPuts packed
                        ? new PutPacker(
                                packed.size() * 17 / 16,
                                Math.min(BLOCK_BYTES, packed.encoded().length()) * 17 / 16)
                        : new PutPacker(0, 0);
        if (block.rows.isEmpty()) return first;
        block.rows.addAll(0, first.stream().map(put -> new RoutedRow(put.key(), put)).toList());
        block.rows.sort(Comparator.comparing(RoutedRow::routingKey));
        List<Mutation> all = block.rows.stream().map(RoutedRow::write).toList();
        block.rows.clear();
        return all;
    }

    private CompletableFuture<Duration> sendTimed(List<Mutation> rows) {
        long sentNanos = client.runtime().monotonicNanos();
        return sender.send(rows)
                .toCompletableFuture()
                .thenApply(
                        answer -> Duration.ofNanos(client.runtime().monotonicNanos() - sentNanos));
    }

    private boolean isWindowFull() {
        return inFlight.size() >= MAX_BLOCKS_IN_FLIGHT || bytesInFlight >= window.bytes();
    }

    private void awaitOldest() {
        SentBlock block = inFlight.removeFirst();
        bytesInFlight -= block.bytes();
        await(block.rows(), block.latency());
        if (!block.latency().isCompletedExceptionally())
            window.answered(block.bytes(), block.latency().resultNow());
    }

    private void await(List<Mutation> rows, CompletableFuture<?> sent) {
        long untilNanos = client.runtime().monotonicNanos() + OVERLOAD_PATIENCE.toNanos();
        CompletableFuture<?> result = sent;
        while (true) {
            while (!endsSoon(result)) whileWaiting.run();
            try {
                CapstanClient.await(result);
                return;
            } catch (CapstanException failure) {
                if (rows.size() > 1 && failure.is(ErrorCode.VALUE_TOO_LARGE)) {
                    sendInParts(rows);
                    return;
                }
                Duration pause = failure.retryAfter().orElseThrow(() -> failure);
                if (client.runtime().monotonicNanos() - untilNanos > 0) throw failure;
                client.runtime().sleep(pause);
            }
            whileWaiting.run();
            result = sender.send(rows).toCompletableFuture();
        }
    }

    /// A memory table takes only a part of its size in one write.
    private void sendInParts(List<Mutation> rows) {
        int step = Math.min(blockRows, Math.ceilDiv(rows.size(), 2));
        for (int from = 0; from < rows.size(); from += step) {
            List<Mutation> part = rows.subList(from, Math.min(rows.size(), from + step));
            await(part, sender.send(part).toCompletableFuture());
        }
    }

    /// After an interrupt the caller waits without checks, and the interrupt stays set.
    private static boolean endsSoon(CompletableFuture<?> result) {
        try {
            result.get(CHECK_MILLIS, TimeUnit.MILLISECONDS);
            return true;
        } catch (TimeoutException running) {
            return false;
        } catch (ExecutionException failed) {
            return true;
        } catch (InterruptedException interrupt) {
            Thread.currentThread().interrupt();
            return true;
        }
    }
}
