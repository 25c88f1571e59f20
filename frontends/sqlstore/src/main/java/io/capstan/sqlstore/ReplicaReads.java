package io.capstan.sqlstore;

import io.capstan.client.ReadOptions;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Receipt;
import io.capstan.client.net.Response;
import io.capstan.client.net.TableWithReceipts;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.id.ShardId;
import io.capstan.core.request.Row;
import io.capstan.core.shard.Position;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// Reads the newest rows of any replica, without a snapshot. A replica without a majority does not
/// change, so such reads fit together within a shard. If a shard does change between two of them,
/// the second fails with a conflict.
final class ReplicaReads {

    /// A replica that has not heard of a leader for longer has missed an election, or is idle.
    private static final Duration LONGEST_ELECTION = Duration.ofSeconds(3);

    /// The most reads of one call that are in progress at once; the others follow.
    private static final int MAX_CONCURRENT_READS = 256;

    private final Keyspaces keyspaces;
    private final ReadOptions options;
    private final Map<ShardId, Position> positions = new TreeMap<>();
    private boolean metOldReplica;

    ReplicaReads(Keyspaces keyspaces, Duration deadline) {
        this.keyspaces = keyspaces;
        options = ReadOptions.at(Consistency.EVENTUAL).withDeadline(deadline);
    }

    /// Whether a replica that answered has been without news of a leader for some time.
    boolean metOldReplica() {
        return metOldReplica;
    }

    List<@Nullable Bytes> getAll(String keyspace, List<Bytes> keys) {
        List<@Nullable Bytes> values = new ArrayList<>();
        while (values.size() < keys.size()) {
            List<CompletionStage<Response<Optional<Row>>>> reads =
                    keys.subList(values.size(), keys.size()).stream()
                            .limit(MAX_CONCURRENT_READS)
                            .map(key -> table(keyspace).getAsync(key, options))
                            .toList();
            for (var read : reads) values.add(await(read).map(Row::value).orElse(null));
        }
        return values;
    }

    KvPage scan(KvScan scan) {
        CapstanClient.Page page =
                await(
                        table(scan.keyspace())
                                .pageAsync(
                                        scan.from(),
                                        scan.to(),
                                        ScanConversions.limit(scan),
                                        ScanConversions.start(scan),
                                        options));
        return ScanConversions.of(scan, page.rows(), page.more());
    }

    private TableWithReceipts table(String keyspace) {
        return keyspaces.call(() -> keyspaces.table(keyspace)).withReceipts();
    }

    private <T> T await(CompletionStage<Response<T>> read) {
        Response<T> response = keyspaces.call(() -> StepWaiter.join(read));
        Receipt receipt = response.receipt();
        metOldReplica |=
                receipt.staleness().map(age -> age.compareTo(LONGEST_ELECTION) > 0).orElse(true);
        Position first = positions.putIfAbsent(receipt.shard(), receipt.position());
        if (first != null && !first.equals(receipt.position()))
            throw new KvException(
                    KvException.Kind.SERIALIZATION,
                    "rows changed while they were read without a majority; run the transaction"
                            + " again");
        return response.value();
    }
}
