package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.sql.layout.ChunkedValue;
import io.capstan.sql.layout.PartitionedKeys;
import io.capstan.sql.store.KvConversions.Change;
import io.capstan.sql.store.KvIngest;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.type.ValueEncoding;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The part of a [RowCopier] that makes the chunks of the new storage follow its rows. Values keep
/// their ids, so a row is copied as it is.
final class ChunkCopier {
    /// The source has replaced the value, so a later state of its row will follow.
    private static final class Replaced extends RuntimeException {
        Replaced() {
            super(null, null, false, false);
        }
    }

    private final WriteContext context;
    private final StoredTable source;
    private final StoredTable target;
    private final KvIngest ingest;
    private final Runnable keepAlive;
    private boolean hasCopied;

    ChunkCopier(
            WriteContext context,
            StoredTable source,
            StoredTable target,
            KvIngest ingest,
            Runnable keepAlive) {
        this.keepAlive = keepAlive;
        this.context = context;
        this.source = source;
        this.target = target;
        this.ingest = ingest;
    }

    boolean hasCopied() {
        return hasCopied;
    }

    /// Stores the chunks that `row` has beyond those of the state that was `copied` before. Returns
    /// the row for the target; null if it is deleted or out of date.
    @Nullable Bytes copy(Change row, Bytes targetKey, @Nullable Bytes copied) {
        Bytes value = row.value();
        if (value == null || !ChunkedValue.anyIn(value)) return value;
        List<ChunkedValue> from = valuesIn(source, row.key(), value);
        List<ChunkedValue> to = valuesIn(target, targetKey, value);
        List<ChunkedValue> present = valuesIn(target, targetKey, copied);
        try {
            if (RowEncoder.obstacle(target.definition(), context).isPresent())
                return inOnePiece(row, value, from);
            hasCopied = true;
            for (int i = 0; i < to.size(); i++)
                if (!present.contains(to.get(i)))
                    to.get(i)
                            .split(
                                    readSource(row, from.get(i)),
                                    (key, chunk) -> ingest.put(storedKey(target, key), chunk));
            ingest.flush();
            return value;
        } catch (Replaced _) {
            ingest.flush();
            if (hasCopied) removeUnused(targetKey, value, copied);
            return null;
        }
    }

    private Bytes inOnePiece(Change row, Bytes value, List<ChunkedValue> large) {
        long bytes =
                value.length()
                        + large.stream()
                                .filter(each -> source.definition().position(each.column()) >= 0)
                                .mapToLong(ChunkedValue::length)
                                .sum();
        if (bytes > RequestLimits.MAX_VALUE_BYTES)
            throw RowEncoder.tooBig(target.definition(), bytes, context);
        return target.format()
                .value(
                        source.decode(
                                row.key(),
                                value,
                                (each, type) ->
                                        ValueEncoding.decode(
                                                type, readSource(row, each), 0, each.length())));
    }

    void removeUnused(Bytes targetKey, @Nullable Bytes before, @Nullable Bytes after) {
        List<ChunkedValue> kept = valuesIn(target, targetKey, after);
        for (ChunkedValue value : valuesIn(target, targetKey, before))
            if (!kept.contains(value))
                value.keys().forEach(key -> ingest.delete(storedKey(target, key)));
    }

    /// For a row whose chunks the target has.
    @Nullable Object[] decode(Bytes targetKey, Bytes row) {
        return target.decode(
                targetKey,
                row,
                (value, type) ->
                        value.unread(() ->
                                ValueEncoding.decode(
                                        type, read(target, value), 0, value.length())));
    }

    private Bytes readSource(Change row, ChunkedValue value) {
        try {
            return read(source, value);
        } catch (MalformedDataException damage) {
            Bytes newest = getAll(source, List.of(row.key())).getFirst();
            throw valuesIn(source, row.key(), newest).contains(value) ? damage : new Replaced();
        }
    }

    private Bytes read(StoredTable table, ChunkedValue value) {
        context.memory().chargePeak(2L * value.length());
        return value.read(keys -> getAll(table, keys));
    }

    private List<@Nullable Bytes> getAll(StoredTable table, List<Bytes> keys) {
        keepAlive.run();
        return context.transaction()
                .database()
                .store()
                .conversions()
                .getAll(
                        RowCopier.keyspaceOf(table),
                        keys.stream().map(key -> storedKey(table, key)).toList());
    }

    private static List<ChunkedValue> valuesIn(StoredTable table, Bytes key, @Nullable Bytes row) {
        return ChunkedValue.allIn(RowCopier.keyspaceOf(table), key, row);
    }

    private static Bytes storedKey(StoredTable table, Bytes key) {
        return PartitionedKeys.stored(RowCopier.keyspaceOf(table), key);
    }
}
