package io.capstan.sql.table;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.ChunkedValue;
import io.capstan.sql.memory.LoadedValues;
import io.capstan.sql.memory.ValueEstimates;
import io.capstan.sql.table.transaction.RowStore;
import io.capstan.sql.type.LargeValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import io.capstan.sql.type.ValueEncoding;
import io.capstan.sql.type.Values;
import java.util.BitSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Reads the large values of rows when a statement first uses them, within the node's memory.
public record ChunkReader(TableContext context, RowStore store) {
    /// The `columns` of a row that the store has returned.
    public @Nullable Object[] decode(RowFormat format, Bytes key, Bytes value, BitSet columns) {
        return format.hasChunks(value)
                ? format.decode(key, value, columns, this::unread)
                : format.decode(key, value, columns);
    }

    LargeValue unread(ChunkedValue value, SqlType type) {
        return value.unread(() -> load(value, type));
    }

    private Object load(ChunkedValue value, SqlType type) {
        LoadedValues loaded = context.memory().loadedValues();
        Object known = loaded.get(value.name());
        if (known != null) return known;
        loaded.makeRoom(value.name(), value.length());
        Object decoded =
                withContent(
                        value,
                        type.kind() == TypeKind.BYTEA && !type.isArray() ? 1 : 3,
                        content -> decode(type, content));
        boolean isAscii = decoded instanceof String text && text.length() == value.length();
        loaded.add(value.name(), decoded, isAscii ? value.length() : Values.sizeBytes(decoded));
        return decoded;
    }

    private Object decode(SqlType type, Bytes content) {
        if (type.kind() == TypeKind.JSONB && !type.isArray())
            context.memory().chargePeak(ValueEstimates.ofParsed(content.utf8()));
        return ValueEncoding.decode(type, content, 0, content.length());
    }

    /// `use` may need so many `copies` of the content, the one that it gets included.
    public <T> T withContent(ChunkedValue value, int copies, Function<Bytes, T> use) {
        long bytes = (long) copies * value.length();
        context.awaitMemory(bytes);
        try {
            return use.apply(
                    value.read(keys -> {
                        context.functions().checkInterrupt();
                        return store.getChunks(keys);
                    }));
        } finally {
            context.memory().adjust(-bytes);
        }
    }
}
