package io.capstan.sql.spill;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.expression.MemoryBudget;
import io.capstan.sql.memory.BlockFile;
import io.capstan.sql.relation.RowCursor;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rows of one width in the temporary file, numbered from 0. They are written in pages of whole
/// rows. A page fills one block, or several if it is one large row.
final class RowFile {
    private static final int PAGE_ENTRY_BYTES = 40;

    private record Page(int block, int length, long firstRow) {}

    private final RowEncoding encoding = new RowEncoding();
    private final List<Page> pages = new ArrayList<>();
    private final MemoryBudget memory;
    private @Nullable WireWriter open;
    private long writtenRows;
    private long rows;
    private int width;
    private int largestPageBytes;

    RowFile(MemoryBudget owner) {
        memory = owner.newShare();
    }

    /// Returns whether the row begins a page.
    boolean add(@Nullable Object[] row) {
        if (open == null) open = new WireWriter(2 * BlockFile.BLOCK_BYTES);
        int start = open.size();
        width = row.length;
        encoding.writeRow(open.i32(0), row);
        open.patchI32(start, open.size() - start - Integer.BYTES);
        if (start > 0 && open.size() > BlockFile.BLOCK_BYTES) {
            byte[] last = open.view(start).toArray();
            writePage(open.view(0).slice(0, start));
            open.clear();
            open.raw(Bytes.wrap(last));
        }
        return rows++ == writtenRows;
    }

    /// Makes the added rows readable.
    void flush() {
        if (open != null) writePage(open.view(0));
        open = null;
    }

    private void writePage(Bytes bytes) {
        memory.adjust(PAGE_ENTRY_BYTES);
        pages.add(new Page(memory.write(bytes), bytes.length(), writtenRows));
        largestPageBytes = Math.max(largestPageBytes, bytes.length());
        writtenRows = rows;
    }

    int pageCount() {
        return pages.size();
    }

    long firstRowOf(int page) {
        return page < pages.size() ? pages.get(page).firstRow() : rows;
    }

    /// What a reader holds: a page and a decoded row.
    long readerBytes() {
        return 2L * largestPageBytes;
    }

    /// Reads from the start of the page to the end of the file.
    Reader readFrom(int page) {
        return new Reader(page);
    }

    void delete() {
        memory.releaseAll();
    }

    final class Reader implements RowCursor {
        private WireReader page = new WireReader(Bytes.EMPTY);
        private Bytes row = Bytes.EMPTY;
        private int nextPage;
        private long number;

        private Reader(int firstPage) {
            nextPage = firstPage;
            number = firstRowOf(firstPage) - 1;
        }

        /// Moves to the next row without decoding it. Returns false after the last.
        boolean advance() {
            if (page.remaining() == 0) {
                if (nextPage == pages.size()) return false;
                Page next = pages.get(nextPage++);
                page = new WireReader(memory.read(next.block(), next.length()));
            }
            row = page.raw(page.i32());
            number++;
            return true;
        }

        long number() {
            return number;
        }

        @Nullable Object lastValue() {
            return encoding.read(new WireReader(row));
        }

        @Nullable Object[] row() {
            return encoding.readRow(new WireReader(row), width);
        }

        @Override
        public @Nullable Object @Nullable [] next() {
            return advance() ? row() : null;
        }
    }
}
