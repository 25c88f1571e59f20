package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.core.format.Feature;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.layout.ChunkedValue;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.TableStorage;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.table.ChunkReader;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.table.transaction.BulkLoad;
import io.capstan.sql.table.transaction.TransactionChunks;
import io.capstan.sql.type.LargeValue;
import io.capstan.sql.type.ValueEncoding;
import io.capstan.sql.type.ValueLimits;
import io.capstan.sql.type.Values;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/// Makes the stored form of a table's rows. A row above `capstan.chunk_threshold` moves its largest
/// values into chunks, until the rest is small.
record RowEncoder(StoredTable table, WriteContext context) {
    /// Shorter values stay in their row, where the most columns of a table still fit.
    private static final int MIN_CHUNKED_BYTES = 512;

    /// A low threshold gives small chunks, but no value more than these.
    private static final int MAX_CHUNKS = 1024;

    /// The most that a row needs for a column besides its content.
    private static final int COLUMN_BYTES = 8;

    private record Content(int position, Bytes bytes) {}

    /// Writes new chunks in the transaction. `earlier` has the values of the row that had this key.
    Bytes encode(KeyedRow row, List<ChunkedValue> earlier) {
        Bytes whole = encodeIfSmall(row.values());
        return whole != null ? whole : encodeLarge(row, earlier, this::writeChunk);
    }

    Bytes encode(KeyedRow row, BulkLoad target) {
        Bytes whole = encodeIfSmall(row.values());
        return whole != null
                ? whole
                : encodeLarge(
                        row,
                        List.of(),
                        (key, chunk) -> target.write(List.of(new KvPage.Entry(key, chunk))));
    }

    private @Nullable Bytes encodeIfSmall(@Nullable Object[] row) {
        setVersion(row);
        if (leastBytes(row) > context.chunkThresholdBytes()) return null;
        Bytes whole = table.format().value(row);
        return whole.length() <= context.chunkThresholdBytes() ? whole : null;
    }

    /// Returns false if the row is large; `out` is then of no use.
    boolean appendIfSmall(@Nullable Object[] row, WireWriter out) {
        setVersion(row);
        if (leastBytes(row) > context.chunkThresholdBytes()) return false;
        int start = out.size();
        table.format().writeValue(row, out);
        return out.size() - start <= context.chunkThresholdBytes();
    }

    /// A row of a key-value table has no place for its `xmin`, and merged rows could not keep it.
    void setVersion(@Nullable Object[] row) {
        TableDefinition definition = table.definition();
        if (row.length > definition.columns().size())
            row[definition.columns().size()] =
                    definition.storage().keyspace().transactional()
                            ? context.rowVersion(definition)
                            : null;
    }

    private static long leastBytes(@Nullable Object[] row) {
        long bytes = 0;
        for (Object value : row) {
            if (value instanceof String text) bytes += text.length();
            else if (value instanceof Bytes binary) bytes += binary.length();
            else if (value instanceof LargeValue) return Long.MAX_VALUE;
        }
        return bytes;
    }

    private void writeChunk(Bytes key, Bytes chunk) {
        TransactionChunks chunks = context.transaction().chunks();
        chunks.noteReferences(table.definition());
        chunks.write(keyspace(), key, chunk);
        context.memory().chargeTransaction();
    }

    private Bytes encodeLarge(
            KeyedRow row, List<ChunkedValue> earlier, BiConsumer<Bytes, Bytes> chunks) {
        @Nullable Object[] rest = row.values().clone();
        List<ChunkedValue> references = takeUnchanged(rest, earlier);
        long copyBytes = 0;
        for (int i = 0; i < rest.length; i++) {
            rest[i] = LargeValue.load(rest[i]);
            if (!(rest[i] instanceof Bytes)) copyBytes += Values.sizeBytes(rest[i]) / 2;
        }
        context.awaitMemory(copyBytes);
        for (Content content : toMove(rest, references)) {
            references.add(store(content, row.key(), earlier, chunks));
            rest[content.position()] = null;
        }
        Bytes stored = ChunkedValue.row(references, table.format().value(rest));
        context.memory().adjust(-copyBytes);
        if (stored.length() > RequestLimits.MAX_VALUE_BYTES
                && !table.definition().storage().isTemporary())
            throw tooBig(table.definition(), stored.length(), context);
        return stored;
    }

    /// Replaces by NULL the values that keep their chunks, and returns them.
    private List<ChunkedValue> takeUnchanged(@Nullable Object[] row, List<ChunkedValue> earlier) {
        List<ChunkedValue> kept = new ArrayList<>();
        for (ChunkedValue value : earlier) {
            int position = table.definition().position(value.column());
            if (position >= 0
                    && row[position] instanceof LargeValue large
                    && large.name().equals(value.name())) {
                kept.add(value);
                row[position] = null;
            }
        }
        return kept;
    }

    /// It checks all limits, so a row that is too large writes nothing.
    private List<Content> toMove(@Nullable Object[] row, List<ChunkedValue> kept) {
        TableDefinition definition = table.definition();
        List<Content> contents =
                contentsOf(row, kept.stream().mapToLong(ChunkedValue::length).sum());
        long bytes =
                contents.stream().mapToLong(content -> content.bytes().length()).sum()
                        + ChunkedValue.row(kept, Bytes.EMPTY).length()
                        + COLUMN_BYTES * (row.length + 1L);
        if (bytes <= context.chunkThresholdBytes()
                || definition.storage().isTemporary()
                || obstacle(definition, context).isPresent()) return List.of();
        List<Integer> key = definition.primaryKey().map(IndexDefinition::columns).orElse(List.of());
        List<Content> moved = new ArrayList<>();
        for (Content content : contents) {
            if (bytes <= smallBytes() || content.bytes().length() < MIN_CHUNKED_BYTES) break;
            if (key.contains(numberOf(content))) continue;
            moved.add(content);
            bytes -= content.bytes().length();
        }
        return moved;
    }

    /// The longest first.
    private List<Content> contentsOf(@Nullable Object[] row, long keptBytes) {
        List<TableColumn> columns = table.definition().columns();
        List<Content> contents = new ArrayList<>();
        long rowBytes = keptBytes;
        for (int i = 0; i < columns.size(); i++) {
            Object value = row[i];
            if (value == null) continue;
            Bytes content = ValueEncoding.encode(columns.get(i).type(), value);
            rowBytes += content.length();
            if (content.length() > ValueLimits.MAX_LENGTH)
                throw tooBig(
                        "value of column \"" + columns.get(i).name() + '"',
                        content.length(),
                        ValueLimits.MAX_LENGTH);
            if (rowBytes > ValueLimits.MAX_ROW_BYTES)
                throw tooBig("row", rowBytes, ValueLimits.MAX_ROW_BYTES);
            contents.add(new Content(i, content));
        }
        contents.sort(Comparator.comparingInt(content -> -content.bytes().length()));
        return contents;
    }

    /// An ORM sends all columns with every update, and a read costs far less than a write.
    private ChunkedValue store(
            Content content,
            Bytes rowKey,
            List<ChunkedValue> earlier,
            BiConsumer<Bytes, Bytes> chunks) {
        Bytes bytes = content.bytes();
        int checksum = ChunkedValue.checksumOf(bytes);
        for (ChunkedValue old : earlier)
            if (old.column() == numberOf(content)
                    && old.checksum() == checksum
                    && new ChunkReader(context, context.transaction().rows(table.definition()))
                            .withContent(old, 1, bytes::equals)) return old;
        int chunkBytes = Math.max(smallBytes(), Math.ceilDiv(bytes.length(), MAX_CHUNKS));
        var value =
                new ChunkedValue(
                        ChunkedValue.placeOf(keyspace(), rowKey),
                        newId(),
                        numberOf(content),
                        bytes.length(),
                        chunkBytes,
                        checksum);
        value.split(bytes, chunks);
        return value;
    }

    /// A row id with the session's bits before the time, so that not all write to the last shard.
    private Bytes newId() {
        Bytes id = context.newRowId();
        return id.slice(Long.BYTES, id.length()).concat(id.slice(0, Long.BYTES));
    }

    private int smallBytes() {
        return Math.min(context.chunkThresholdBytes(), ChunkedValue.MAX_CHUNK_BYTES);
    }

    private int numberOf(Content content) {
        return table.definition().columns().get(content.position()).number();
    }

    private String keyspace() {
        return table.definition().storage().keyspace().name();
    }

    /// Why the table cannot have chunks.
    static Optional<String> obstacle(TableDefinition table, WriteContext context) {
        TableStorage storage = table.storage();
        if (storage.isKeyValueTable())
            return Optional.of(
                    "a key-value table stores each value as one row; use a table that SQL has created");
        if (!storage.keyspace().transactional())
            return Optional.of(
                    "without isolation a row and its chunks could not change together; use replication = 'raft'");
        if (!storage.keyspace().ordered())
            return Optional.of(
                    "in a hashed table every scan would read all chunks; use partitioning = 'range'");
        try {
            context.transaction()
                    .database()
                    .store()
                    .require(Feature.LARGE_VALUES, "a value in chunks");
            return Optional.empty();
        } catch (KvException failure) {
            if (failure.kind() != KvException.Kind.UNSUPPORTED) throw failure;
            return Optional.of(failure.getMessage());
        }
    }

    /// For a row that must be stored in one piece.
    static SqlException tooBig(TableDefinition table, long bytes, WriteContext context) {
        return tooBig("row", bytes, RequestLimits.MAX_VALUE_BYTES)
                .withDetail(
                        SqlErrors.format(
                                "Table \"%s\" cannot store its values in chunks: %s.",
                                table.name(),
                                obstacle(table, context)
                                        .orElse("they are part of its primary key")));
    }

    private static SqlException tooBig(String what, long bytes, int limit) {
        return SqlErrors.of(
                SqlState.PROGRAM_LIMIT_EXCEEDED,
                "%s is too big: size %s, maximum size %s",
                what,
                bytes,
                limit);
    }
}
