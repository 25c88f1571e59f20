package io.capstan.sql.store;

import io.capstan.core.Bytes;
import io.capstan.core.request.Row;
import io.capstan.core.request.TransactionResult.PartRead;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.PageRead;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.kernel.port.ReusedBytes;
import io.capstan.kernel.port.RowProgramRunner;
import io.capstan.sql.execution.ScanProgramRunner;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// One part of a scan of a [MemoryKvDatabase]. It runs the part's program as a shard does.
final class MemoryPart implements RowProgramRunner.Rows {
    private final RowsToRead.Part part;
    private final Iterator<KeyRange> ranges;
    private final Function<KeyRange, Iterator<KvPage.Entry>> rowsIn;
    private final int maxRows;
    private final ReusedBytes reused = new ReusedBytes();
    private Iterator<KvPage.Entry> rows = Collections.emptyIterator();
    private KvPage.Entry row = new KvPage.Entry(Bytes.EMPTY, Bytes.EMPTY);
    private int examined;

    /// `rowsIn` gives the rows of a range in the part's direction.
    MemoryPart(
            RowsToRead.Part part, int maxRows, Function<KeyRange, Iterator<KvPage.Entry>> rowsIn) {
        this.part = part;
        this.maxRows = Math.min(maxRows, part.maxExamined());
        this.rowsIn = rowsIn;
        ranges = (part.backward() ? part.ranges().reversed() : part.ranges()).iterator();
    }

    PartRead read() {
        if (part.program().isEmpty()) {
            List<Row> found = new ArrayList<>();
            while (found.size() < part.limit() && next())
                found.add(new Row(key(), value(), HybridTime.ZERO, Bytes.EMPTY));
            return answer(found, Bytes.EMPTY);
        }
        try {
            return answer(
                    List.of(),
                    ScanProgramRunner.INSTANCE
                            .run(part.program(), this, part.limit())
                            .orElseThrow());
        } catch (RuntimeException _) {
            return PartRead.declined(part.keys(), covered());
        }
    }

    int examined() {
        return examined;
    }

    private PartRead answer(List<Row> found, Bytes output) {
        return new PartRead(
                new PageRead(part.keys(), covered(), 0, examined),
                false,
                found,
                output,
                List.of(),
                List.of());
    }

    private KeyRange covered() {
        KeyRange span = part.span();
        if (examined == 0 || !hasNext()) return span;
        return part.backward()
                ? new KeyRange(key(), span.until())
                : new KeyRange(span.from(), key().concat(Bytes.wrap(new byte[1])));
    }

    private boolean hasNext() {
        while (!rows.hasNext() && ranges.hasNext()) rows = rowsIn.apply(ranges.next());
        return rows.hasNext();
    }

    @Override
    public boolean next() {
        if (examined == maxRows || !hasNext()) return false;
        row = rows.next();
        examined++;
        return true;
    }

    @Override
    public Bytes key() {
        return row.key();
    }

    @Override
    public Bytes value() {
        return row.value();
    }

    /// As at a shard, it overwrites the row before.
    @Override
    public ReusedBytes valueInPlace() {
        value().copyTo(reused.overwrite(value().length()), 0);
        return reused;
    }

    @Override
    public void checkTime() {}

    @Override
    public RowProgramRunner.@Nullable Partner partner(KeyRange keys) {
        if (!part.partners().contains(keys)) return null;
        return new RowProgramRunner.Partner() {
            private Iterator<KvPage.Entry> found = Collections.emptyIterator();
            private KvPage.Entry entry = row;

            @Override
            public void seek(Bytes prefix) {
                List<KvPage.Entry> all = new ArrayList<>();
                rowsIn.apply(new KeyRange(prefix, prefix.prefixEnd())).forEachRemaining(all::add);
                found = (part.backward() ? all.reversed() : all).iterator();
            }

            @Override
            public boolean next() {
                if (!found.hasNext()) return false;
                entry = found.next();
                return true;
            }

            @Override
            public Bytes key() {
                return entry.key();
            }

            @Override
            public Bytes value() {
                return entry.value();
            }

            @Override
            public void checkTime() {}
        };
    }
}
