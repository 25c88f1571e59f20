package io.capstan.etcd.keyspace;

import io.capstan.core.Bytes;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.etcd.message.Keys;
import io.capstan.kernel.program.ProgramRows;
import java.util.ArrayDeque;
import java.util.function.Predicate;

/// Scans two kinds of [rows][RowKeys] together, in the order of the keys that they are named after.
final class MergedScan {
    private static final int PAGE_ROWS = 64;

    private final ProgramRows rows;
    private final Cursor one;
    private final Cursor other;

    MergedScan(ProgramRows rows, KeyRange one, KeyRange other) {
        this.rows = rows;
        this.one = new Cursor(one);
        this.other = new Cursor(other);
    }

    void run(Predicate<Row> visitor) {
        while (one.hasRow() || other.hasRow()) {
            boolean isOneFirst =
                    !other.hasRow() || (one.hasRow() && one.key().compareTo(other.key()) < 0);
            if (!visitor.test((isOneFirst ? one : other).page.remove())) return;
        }
    }

    private final class Cursor {
        final ArrayDeque<Row> page = new ArrayDeque<>();
        private final Bytes until;
        private Bytes from;

        Cursor(KeyRange range) {
            from = range.from();
            until = range.until();
        }

        boolean hasRow() {
            if (page.isEmpty() && from.compareTo(until) < 0) {
                int most = rows.scaled(PAGE_ROWS);
                rows.scan(new KeyRange(from, until), row -> page.add(row) && page.size() < most);
                from = page.size() < most ? until : page.getLast().key().concat(Keys.ZERO);
            }
            return !page.isEmpty();
        }

        Bytes key() {
            Bytes rowKey = page.element().key();
            return rowKey.slice(RowKeys.PREFIX.length() + 1, rowKey.length());
        }
    }
}
