package io.capstan.backup.cluster;

import io.capstan.backup.row.SavedRow;
import io.capstan.client.Requests;
import io.capstan.client.net.BlockWriter;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.crdt.CrdtUpdate;
import io.capstan.core.format.Feature;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.time.HybridTime;
import io.capstan.core.version.ConflictRule;
import io.capstan.kernel.cell.Cells;
import io.capstan.kernel.cell.RowRoom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Makes rows of a table equal to saved ones.
public final class TableWriter {

    /// A restore of cells that fails begins its table again, so their blocks wait for a slow node.
    private static final Duration CELLS_DEADLINE = Duration.ofMinutes(1);

    private final Table table;
    private final CurrentRows currentRows;
    private final boolean keepsSiblings;
    private final boolean mergesUpdates;
    private final boolean hasCells;

    /// Batches and concurrent writes can leave a row larger than an ordinary write may make it.
    private final Bytes room;

    /// What keeps the table's ttl from a value that was saved without an expiry.
    private final Expiry never;

    private final BlockWriter blocks;

    /// `database` is the one to which the table belongs.
    public TableWriter(CapstanClient client, Table table, Optional<SqlDatabase> database) {
        this(
                client,
                table,
                database.filter(_ -> table.policy().has(Trait.TRANSACTIONS))
                        .<BlockWriter.Sender>map(its -> rows -> its.write(table, rows))
                        .orElse(null));
    }

    /// For a table with isolation.
    public TableWriter(CapstanClient client, Table table, BlockExpiry expiry) {
        this(client, table, (BlockWriter.Sender) rows -> table.command(expiry.block(rows)));
    }

    /// Without `fenced` it sends plain writes.
    private TableWriter(CapstanClient client, Table table, BlockWriter.@Nullable Sender fenced) {
        this.table = table;
        currentRows = new CurrentRows(client, table);
        ConflictRule conflict =
                table.policy().quorum().map(QuorumPolicy::conflict).orElse(ConflictRule.LWW);
        keepsSiblings = conflict != ConflictRule.LWW;
        mergesUpdates = conflict == ConflictRule.CRDT;
        hasCells = conflict == ConflictRule.CELLS;
        room =
                hasCells && Snapshot.clusterVersion(client) >= Feature.PROMISED_CELLS.since()
                        ? RowRoom.PROMISED
                        : Bytes.EMPTY;
        boolean hasTtl = table.policy().quorum().filter(its -> !its.ttl().isZero()).isPresent();
        never = hasTtl ? new Expiry.At(HybridTime.MAX) : Expiry.NONE;
        Table target = hasCells ? table.withDeadline(CELLS_DEADLINE) : table;
        BlockWriter.Sender sender =
                fenced != null
                        ? fenced
                        : rows -> target.command(Requests.operation(List.of(), rows));
        blocks = new BlockWriter(client, table, sender, () -> {});
    }

    public void replace(SavedRow current, SavedRow wanted) {
        // A copy, because a slice would keep its whole page in memory.
        Bytes key = Bytes.wrap(table.policy().partitioning().key(wanted.routingKey()).toArray());
        if (hasCells) {
            // Such a table is empty when its restore begins, and a row may be more than one put
            // takes.
            for (SavedRow.Value value : wanted.values())
                for (Bytes part :
                        Cells.decode(value.bytes()).encodeInParts(RequestLimits.MAX_VALUE_BYTES))
                    blocks.add(new Mutation.Put(key, part, room));
            return;
        }
        Bytes context =
                keepsSiblings && !current.isDeleted() ? currentRows.context(key) : Bytes.EMPTY;
        if (mergesUpdates) {
            CrdtUpdate update =
                    wanted.isDeleted()
                            ? CrdtUpdate.delete()
                            : CrdtUpdate.replace(wanted.values().getFirst().bytes().utf8());
            blocks.add(update.withContext(context).toPut(key));
            return;
        }
        if (wanted.isDeleted()) blocks.add(new Mutation.Delete(key, context));
        for (SavedRow.Value value : wanted.values()) {
            Expiry expiry =
                    value.expiry().equals(HybridTime.ZERO) ? never : new Expiry.At(value.expiry());
            blocks.add(new Mutation.Put(key, value.bytes(), context, expiry));
        }
    }

    /// Returns when all rows are acknowledged.
    public void flush() {
        blocks.flush();
    }
}
