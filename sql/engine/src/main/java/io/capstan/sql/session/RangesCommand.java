package io.capstan.sql.session;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.sql.api.ResultColumn;
import io.capstan.sql.layout.PartitionedKeys;
import io.capstan.sql.store.KvShards;
import io.capstan.sql.syntax.Command;
import io.capstan.sql.table.BoundText;
import io.capstan.sql.table.KeyFormat;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// SHOW RANGES: a row for each shard that holds a part of a table or index. A bound is NULL where
/// the shard reaches beyond it. Bounds can be values of rows, so the user must be allowed to read.
record RangesCommand(SessionContext context, Command.ShowRanges show) implements Plan {
    @Override
    public Optional<List<ResultColumn>> columns() {
        return Plan.textColumns("start_key", "end_key", "shard", "replicas");
    }

    @Override
    public StatementResult run(@Nullable Object[] parameters) {

        TableOrIndex target = TableOrIndex.find(context, show.kind(), show.name());
        target.requireAllRows();
        KeyRange all = target.range();
        List<@Nullable Object[]> rows = new ArrayList<>();
        for (KvShards.Shard shard :
                context.database().store().shards().list(target.keyspace().name())) {
            KeyRange range = shard.range();
            if (!range.contains(all.from()) && !all.contains(range.from())) continue;
            rows.add(
                    new @Nullable Object[] {
                        bound(target, all, range.from()),
                        bound(target, all, range.until()),
                        shard.id(),
                        String.join(", ", shard.nodes())
                    });
        }
        return StatementResult.of("SHOW", rows);
    }

    private @Nullable String bound(TableOrIndex target, KeyRange all, Bytes key) {
        if (!all.contains(key) || key.equals(all.from())) return null;
        if (!target.hasOwnRange()) return BoundText.hex(key);
        KeyFormat format = target.format();
        return new BoundText(format, context.functions())
                .of(
                        target.partitions().isPresent()
                                ? PartitionedKeys.keyAt(key, format.storageId())
                                : key);
    }
}
