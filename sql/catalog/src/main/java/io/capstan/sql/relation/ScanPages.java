package io.capstan.sql.relation;

import io.capstan.core.Bytes;
import io.capstan.sql.store.ScanProgram;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// The rows of a scan, page by page. The shards may have run a program on some of the pages.
@FunctionalInterface
public interface ScanPages {
    sealed interface Page {}

    /// Rows of the table, on which nothing has run.
    record Rows(RowCursor rows) implements Page {}

    /// What the program has made of some rows.
    record Output(Bytes bytes) implements Page {}

    /// Null at the end. `program` is asked only once the scan has turned out to be long.
    @Nullable Page next(Supplier<ScanProgram> program);

    /// The rows, without a program.
    default RowCursor rows() {
        return new RowCursor() {
            private RowCursor page = () -> null;

            @Override
            public @Nullable Object @Nullable [] next() {
                @Nullable Object[] row = page.next();
                while (row == null
                        && ScanPages.this.next(() -> ScanProgram.NONE)
                                instanceof Rows(RowCursor next)) {
                    page = next;
                    row = page.next();
                }
                return row;
            }
        };
    }
}
