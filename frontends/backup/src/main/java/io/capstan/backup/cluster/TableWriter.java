package io.capstan.backup.cluster;

import io.capstan.backup.row.SavedRow;
import io.capstan.client.Requests;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.crdt.CrdtUpdate;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.Mutation;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.ConflictRule;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/// Writes sorted rows to a table, in batches that each stay within a shard.
public final class TableWriter {
    /// A batch is sent when it reaches either size.
    private static final int BATCH_ROWS = 256;

    private static final int BATCH_BYTES = 256 << 10;

    /// With so many requests in flight, the writer waits for the oldest.
    private static final int MAX_IN_FLIGHT = 16;

    private final Table table;
    private final Optional<SqlDatabase> database;
    private final CurrentRows currentRows;
    private final boolean keepsSiblings;
    private final boolean mergesUpdates;
    private final int batchRows;
    private final NavigableSet<Bytes> shardStarts = new TreeSet<>();
    private final List<Mutation> batch = new ArrayList<>();
    private final Deque<CompletionStage<?>> inFlight = new ArrayDeque<>();
    private @Nullable Bytes batchShard;
    private int batchBytes;

    /// `database` is the one to which the table belongs.
    public TableWriter(CapstanClient client, Table table, Optional<SqlDatabase> database) {
        this.database = database.filter(_ -> table.policy().has(Trait.TRANSACTIONS));
        this.table = table;
        currentRows = new CurrentRows(client, table);
        Optional<QuorumPolicy> quorum = table.policy().quorum();
        ConflictRule conflict = quorum.map(QuorumPolicy::conflict).orElse(ConflictRule.LWW);
        keepsSiblings = conflict != ConflictRule.LWW;
        mergesUpdates = conflict == ConflictRule.CRDT;
        batchRows =
                keepsSiblings || quorum.filter(QuorumPolicy::conditional).isPresent()
                        ? 1
                        : BATCH_ROWS;
        for (ShardDescriptor shard : client.shards())
            if (shard.table().equals(table.id())) shardStarts.add(shard.range().from());
    }

    public void replace(SavedRow current, SavedRow wanted) {
        Bytes shard = shardStarts.floor(wanted.routingKey());
        if (!Objects.equals(shard, batchShard)) send();
        batchShard = shard;
        // A copy, because a slice would keep its whole page in memory.
        Bytes key = Bytes.wrap(table.policy().partitioning().key(wanted.routingKey()).toArray());
        Bytes context =
                keepsSiblings && !current.isDeleted() ? currentRows.context(key) : Bytes.EMPTY;
        if (mergesUpdates) {
            CrdtUpdate update =
                    wanted.isDeleted()
                            ? CrdtUpdate.delete()
                            : CrdtUpdate.replace(wanted.values().getFirst().bytes().utf8());
            add(update.withContext(context).toPut(key), 0);
            return;
        }
        if (wanted.isDeleted()) add(new Mutation.Delete(key, context), 0);
        for (SavedRow.Value value : wanted.values()) {
            Expiry expiry =
                    value.expiry().equals(HybridTime.ZERO)
                            ? Expiry.NONE
                            : new Expiry.At(value.expiry());
            add(new Mutation.Put(key, value.bytes(), context, expiry), value.bytes().length());
        }
    }

    private void add(Mutation write, int valueBytes) {
        batch.add(write);
        batchBytes += write.key().length() + valueBytes;
        if (batch.size() >= batchRows || batchBytes >= BATCH_BYTES) send();
    }

    private void send() {
        if (batch.isEmpty()) return;
        if (inFlight.size() >= MAX_IN_FLIGHT) BlockingRequests.await(inFlight.removeFirst());
        List<Mutation> rows = List.copyOf(batch);
        inFlight.add(
                database.isPresent()
                        ? database.get().write(table, rows)
                        : table.command(Requests.operation(List.of(), rows)));
        batch.clear();
        batchBytes = 0;
    }

    /// Returns when all rows are acknowledged.
    public void flush() {
        send();
        while (!inFlight.isEmpty()) BlockingRequests.await(inFlight.removeFirst());
    }
}
