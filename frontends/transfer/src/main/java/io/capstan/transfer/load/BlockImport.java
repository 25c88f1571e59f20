package io.capstan.transfer.load;

import io.capstan.client.FinishedRequest;
import io.capstan.client.net.BlockWriter;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Refusal;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;

/// Sends the rows of an import in blocks, with the effect of one put for each.
///
/// A key is never in two unsettled blocks, so the later row stays. A refused block is sent again in
/// halves, so only a row that would be refused alone ends the import.
final class BlockImport {

    private final RowImporter importer;
    private final BlockWriter blocks;
    private final Set<Bytes> unsettledKeys = ConcurrentHashMap.newKeySet();

    BlockImport(CapstanClient client, Table table, RowImporter importer) {
        this.importer = importer;
        blocks = new BlockWriter(client, table, this::send, () -> {});
    }

    void add(Mutation row) {
        if (unsettledKeys.contains(row.key())) blocks.flush();
        unsettledKeys.add(row.key());
        blocks.add(row);
    }

    void sendOpen() {
        blocks.sendOpen();
    }

    /// Returns when all rows are settled, or left out because the import has stopped.
    void flush() {
        blocks.flush();
    }

    private CompletionStage<Void> send(List<Mutation> block) {
        if (!importer.goOn()) return CompletableFuture.completedStage(null);
        long sentNanos = System.nanoTime();
        return importer.submit(block).thenCompose(result -> settle(block, sentNanos, result));
    }

    private CompletionStage<Void> settle(
            List<Mutation> block, long sentNanos, FinishedRequest result) {
        int half = block.size() / 2;
        if (half > 0 && result.outcome() instanceof Refusal refused && dependsOnRows(refused))
            return send(block.subList(0, half))
                    .thenCompose(_ -> send(block.subList(half, block.size())));
        importer.settled(block, sentNanos, result);
        block.forEach(row -> unsettledKeys.remove(row.key()));
        return CompletableFuture.completedStage(null);
    }

    /// The client has already repeated the others until the deadline.
    private static boolean dependsOnRows(Refusal refused) {
        return refused.code().retry() != ErrorCode.Retry.SAFE;
    }
}
