package io.capstan.backup.row;

import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Rows in ascending order of their routing keys, which does not depend on a table's shards.
@FunctionalInterface
public interface RowCursor {
    /// The next row; null at the end.
    @Nullable SavedRow next();

    static RowCursor empty() {
        return () -> null;
    }

    default RowCursor filter(Predicate<SavedRow> wanted) {
        return () -> {
            SavedRow row = next();
            while (row != null && !wanted.test(row)) row = next();
            return row;
        };
    }

    /// These rows, replaced by those of `newer` where both have a key. Deletions stay in the
    /// result.
    default RowCursor overlaidWith(RowCursor newer) {
        RowJoin join = new RowJoin(this, newer);
        return () -> {
            RowJoin.Pair pair = join.next();
            if (pair == null) return null;
            return pair.right() != null ? pair.right() : pair.left();
        };
    }

    /// Passes both sides' rows of every key to `action`. A missing row is passed as a deletion.
    default void compareWith(RowCursor other, BiConsumer<SavedRow, SavedRow> action) {
        RowJoin join = new RowJoin(this, other);
        for (RowJoin.Pair pair = join.next(); pair != null; pair = join.next())
            action.accept(
                    orDeleted(pair.left(), pair.right()), orDeleted(pair.right(), pair.left()));
    }

    private static SavedRow orDeleted(@Nullable SavedRow row, @Nullable SavedRow other) {
        return row != null ? row : Objects.requireNonNull(other).deleted();
    }
}
