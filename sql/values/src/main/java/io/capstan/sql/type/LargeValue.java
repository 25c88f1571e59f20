package io.capstan.sql.type;

import io.capstan.core.Bytes;
import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Stands in a row for a value that is stored in chunks and has not been read. Rows and slots pass
/// it on as it is; no expression returns one.
public final class LargeValue {
    private final Bytes name;
    private final int length;
    private final int checksum;
    private final Supplier<Object> loader;

    public LargeValue(Bytes name, int length, int checksum, Supplier<Object> loader) {
        this.name = name;
        this.length = length;
        this.checksum = checksum;
        this.loader = loader;
    }

    /// The value that an element of a row stands for.
    public static @Nullable Object load(@Nullable Object element) {
        return element instanceof LargeValue large ? large.loader.get() : element;
    }

    /// The row with all its values; the same array if it has them already.
    public static @Nullable Object[] loadAll(@Nullable Object[] row) {
        for (Object element : row)
            if (element instanceof LargeValue)
                return Arrays.stream(row).<@Nullable Object>map(LargeValue::load).toArray();
        return row;
    }

    /// What the keys of its chunks begin with. No other content ever gets it.
    public Bytes name() {
        return name;
    }

    /// In stored bytes.
    public int length() {
        return length;
    }

    public int checksum() {
        return checksum;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof LargeValue large && name.equals(large.name);
    }

    @Override
    public int hashCode() {
        return name.hashCode();
    }
}
