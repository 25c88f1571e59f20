package io.capstan.sql.table.statistics;

import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.store.KvPage;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What statistics keep while all rows of a table pass by, in a scan or in a load.
public final class TablePass {
    /// A smaller table is cheap enough to read whole.
    static final int LARGE_ROWS = 100_000;

    private final RowSample sample = new RowSample();
    private final SampledRanges.@Nullable Builder ranges;

    TablePass(TableDefinition table) {
        TableStorage storage = table.storage();
        boolean readsRanges =
                storage.keyspace().ordered()
                        && storage.keyspace().transactional()
                        && !storage.isDirectory();
        var none = new SampledRanges(List.of(), 0, StorageKeys.prefix(storage.id()));
        ranges = readsRanges ? new SampledRanges.Builder(none) : null;
    }

    /// Takes at least one row. Those of an ordered table must ascend within the batch.
    public void add(List<KvPage.Entry> batch) {
        batch.forEach(sample::add);
        if (ranges != null) ranges.add(batch);
    }

    boolean isLarge() {
        return sample.seenRows() >= LARGE_ROWS;
    }

    RowSample sample() {
        return sample;
    }

    @Nullable SampledRanges ranges() {
        return ranges != null && isLarge() ? ranges.build() : null;
    }
}
