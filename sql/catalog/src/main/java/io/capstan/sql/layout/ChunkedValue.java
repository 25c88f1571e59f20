package io.capstan.sql.layout;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.type.LargeValue;
import io.capstan.sql.type.ValueLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/// A row's reference to a value that lies in chunks outside it. See `sql/design/large-values.md`.
///
/// Invariants
/// 1. A chunk is written once and never changed. So a reader may take it from any snapshot.
/// 2. A value belongs to one row under one key. In every snapshot its chunks exist exactly if that
///    row refers to them.
///
/// @param place what the keys of all chunks of the row begin with
/// @param column the number of the column, which may have been dropped
public record ChunkedValue(
        Bytes place, Bytes id, int column, int length, int chunkBytes, int checksum) {
    public static final int MAX_CHUNK_BYTES = 64 << 10;

    /// About so much is read or loaded at once.
    private static final int BATCH_BYTES = 1 << 20;

    /// The first byte of a row with references. They follow, and then an ordinary row that has NULL
    /// in their columns.
    private static final int ROW_FORMAT = 2;

    /// In a directory table the chunks lie in the partition of their row.
    public static Bytes placeOf(String keyspace, Bytes rowKey) {
        Bytes prefix = StorageKeys.prefix(StorageKeys.chunksOf(rowKey.intAt(0)));
        return PartitionedKeys.formatOf(keyspace, rowKey)
                .flatMap(format ->
                        format.prefixIn(rowKey.slice(StorageKeys.PREFIX_BYTES, rowKey.length())))
                .map(prefix::concat)
                .orElse(prefix);
    }

    public static boolean anyIn(Bytes row) {
        return !row.isEmpty() && row.at(0) == ROW_FORMAT;
    }

    /// The references of a stored row; none if it is absent.
    public static List<ChunkedValue> allIn(String keyspace, Bytes rowKey, @Nullable Bytes row) {
        if (row == null || !anyIn(row)) return List.of();
        Bytes place = placeOf(keyspace, rowKey);
        var in = new WireReader(new WireReader(row.slice(1, row.length())).bytes());
        List<ChunkedValue> values = new ArrayList<>();
        while (in.remaining() > 0) {
            var value =
                    new ChunkedValue(
                            place,
                            in.bytes().compact(),
                            in.varintAsInt(),
                            in.varintAsInt(),
                            in.varintAsInt(),
                            in.i32());
            if (value.length > ValueLimits.MAX_LENGTH || value.chunkBytes == 0)
                throw new MalformedDataException("a large value has an impossible size");
            values.add(value);
        }
        return values;
    }

    /// The ordinary row within a stored one.
    public static Bytes restOf(Bytes row) {
        if (!anyIn(row)) return row;
        var in = new WireReader(row.slice(1, row.length()));
        var _ = in.bytes();
        return in.raw(in.remaining());
    }

    public static Bytes row(List<ChunkedValue> values, Bytes rest) {
        if (values.isEmpty()) return rest;
        var references = new WireWriter();
        for (ChunkedValue value : values)
            references
                    .bytes(value.id)
                    .varint(value.column)
                    .varint(value.length)
                    .varint(value.chunkBytes)
                    .i32(value.checksum);
        return new WireWriter().u8(ROW_FORMAT).bytes(references.take()).raw(rest).take();
    }

    public static int checksumOf(Bytes content) {
        var crc = new CRC32C();
        content.addTo(crc);
        return (int) crc.getValue();
    }

    public Bytes name() {
        return place.concat(id);
    }

    public int chunkCount() {
        return Math.ceilDiv(length, chunkBytes);
    }

    public List<Bytes> keys() {
        Bytes name = name();
        return IntStream.range(0, chunkCount())
                .mapToObj(number -> name.concat(StorageKeys.prefix(number)))
                .toList();
    }

    public List<List<Bytes>> keysInBatches() {
        return keys().stream()
                .gather(Gatherers.windowFixed(Math.ceilDiv(BATCH_BYTES, chunkBytes)))
                .toList();
    }

    /// Passes on the key and the bytes of each chunk. They are copies: a slice in some cache would
    /// keep the whole value in memory.
    public void split(Bytes content, BiConsumer<Bytes, Bytes> chunks) {
        int from = 0;
        for (Bytes key : keys()) {
            chunks.accept(
                    key,
                    Bytes.wrap(content.slice(from, Math.min(length, from + chunkBytes)).toArray()));
            from += chunkBytes;
        }
    }

    /// The whole content, or a [MalformedDataException]. `store` gives the values of keys.
    public Bytes read(Function<List<Bytes>, List<@Nullable Bytes>> store) {
        var out = new WireWriter(length);
        for (List<Bytes> keys : keysInBatches()) {
            for (Bytes chunk : store.apply(keys)) {
                if (chunk == null)
                    throw new MalformedDataException("a chunk of a large value is missing");
                out.raw(chunk);
            }
        }
        Bytes content = out.take();
        if (content.length() != length || checksumOf(content) != checksum)
            throw new MalformedDataException("a large value does not match its checksum");
        return content;
    }

    public LargeValue unread(Supplier<Object> loader) {
        return new LargeValue(name(), length, checksum, loader);
    }
}
