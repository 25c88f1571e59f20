package io.capstan.sql.spill;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.expression.MemoryBudget;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/// A list of rows that grows at its end. The earlier rows move to the temporary file whenever its
/// memory is full; reading those is fast near the few places that were read last.
public final class RowList extends AbstractList<@Nullable Object[]> {
    /// Enough for a window's current row and both ends of a few frames.
    private static final int CACHED_PAGES = 8;

    private final MemoryBudget owner;
    private final MemoryBudget memory;
    private final SequencedMap<Integer, List<@Nullable Object[]>> cache = new LinkedHashMap<>();
    private List<@Nullable Object[]> latest = new ArrayList<>();
    private @Nullable RowFile file;
    private @Nullable MemoryBudget cacheMemory;
    private int written;

    public RowList(MemoryBudget owner) {
        this.owner = owner;
        memory = owner.newShare();
    }

    @Override
    public boolean add(@Nullable Object[] row) {
        if (size() == Integer.MAX_VALUE)
            throw new SqlException(
                    SqlState.PROGRAM_LIMIT_EXCEEDED,
                    "a window's partition or a query of WITH has more than " + size() + " rows");
        latest.add(row);
        memory.reserve(row);
        if (memory.isFull()) writeLatest();
        return true;
    }

    private void writeLatest() {
        if (file == null) file = new RowFile(owner);
        memory.releaseAll();
        for (@Nullable Object[] row : latest) file.add(row);
        file.flush();
        written += latest.size();
        latest = new ArrayList<>();
    }

    @Override
    public @Nullable Object[] get(int index) {
        if (file == null || index >= written) return latest.get(index - written);
        int page = 0;
        for (int high = file.pageCount() - 1; page < high; ) {
            int middle = (page + high + 1) >>> 1;
            if (file.firstRowOf(middle) <= index) page = middle;
            else high = middle - 1;
        }
        List<@Nullable Object[]> rows = cache.get(page);
        if (rows == null) rows = read(file, page);
        cache.putLast(page, rows);
        return rows.get((int) (index - file.firstRowOf(page)));
    }

    private List<@Nullable Object[]> read(RowFile from, int page) {
        if (cacheMemory == null) cacheMemory = owner.newShare();
        while (cache.size() >= CACHED_PAGES || (cache.size() > 1 && cacheMemory.isFull()))
            cache.pollFirstEntry().getValue().forEach(cacheMemory::release);
        List<@Nullable Object[]> rows = new ArrayList<>();
        RowFile.Reader reader = from.readFrom(page);
        while (reader.number() + 1 < from.firstRowOf(page + 1) && reader.advance()) {
            rows.add(reader.row());
            cacheMemory.reserve(rows.getLast());
        }
        return rows;
    }

    @Override
    public int size() {
        return written + latest.size();
    }
}
