package io.capstan.sqlstore.change;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.sql.layout.ChunkedValue;
import io.capstan.sql.layout.PartitionedKeys;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import io.capstan.sql.type.ValueEncoding;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Reads the large values of a feed's changes, each as of a time at which its row had it.
final class ChangedValues {
    /// A value is held as bytes, as text, in its line of JSON, and in what is sent.
    private static final int COPIES = 4;

    /// A part of a batch ends with the change that reaches either limit.
    private static final long MAX_HEAP_BYTES = 16 << 20;

    private static final int MAX_VALUES = 4;

    private record Wanted(ChunkedValue value, HybridTime time) {}

    private final String keyspace;
    private final Map<Bytes, Wanted> wanted = new LinkedHashMap<>();
    private final Map<Bytes, Bytes> contents = new LinkedHashMap<>();
    private long textBytes;

    ChangedValues(String keyspace) {
        this.keyspace = keyspace;
    }

    void add(ChunkedValue value, SqlType type, HybridTime time) {
        wanted.putIfAbsent(value.name(), new Wanted(value, time));
        textBytes += (type.kind() == TypeKind.BYTEA ? 2L : 1L) * value.length();
    }

    /// What delivering them needs.
    long heapBytes() {
        return COPIES * textBytes;
    }

    boolean isFull() {
        return wanted.size() >= MAX_VALUES || heapBytes() >= MAX_HEAP_BYTES;
    }

    /// Returns why that is not possible at present. Throws if it never will be.
    Optional<String> read(CapstanClient client) {
        try {
            wanted.forEach((name, each) -> contents.put(name, read(client, each)));
            return Optional.empty();
        } catch (MalformedDataException damage) {
            throw SqlFeed.ended("its table is damaged or was replaced: " + damage.getMessage());
        } catch (CapstanException failure) {
            if (failure.is(ErrorCode.UNKNOWN_TABLE))
                throw SqlFeed.ended("the large values of its last changes were dropped");
            if (failure.is(ErrorCode.PERMISSION_DENIED) || failure.is(ErrorCode.FEED_BEHIND))
                throw failure;
            return Optional.of("a large value cannot be read: " + failure.getMessage());
        }
    }

    /// Chunks never change, so the present ones serve where an online copy has left no history.
    private Bytes read(CapstanClient client, Wanted each) {
        try (Transaction past = client.begin(TransactionOptions.READ_ONLY)) {
            past.readAt(each.time());
            return each.value().read(keys -> chunks(past, client.table(keyspace), keys));
        } catch (CapstanException failure) {
            if (!lacksHistory(failure)) throw failure;
        }
        try (Transaction now = client.begin(TransactionOptions.READ_ONLY)) {
            return each.value().read(keys -> chunks(now, client.table(keyspace), keys));
        } catch (MalformedDataException _) {
            throw CapstanException.refused(
                    ErrorCode.FEED_BEHIND,
                    "the large value of a change is no longer kept; start a new feed with a first scan");
        }
    }

    private static boolean lacksHistory(CapstanException failure) {
        Refusal.Reason reason = failure.refusal().map(Refusal::reason).orElse(Refusal.Reason.NONE);
        return failure.is(ErrorCode.TRANSACTION_CONFLICT)
                || reason == Refusal.Reason.VERSIONS_GONE
                || reason == Refusal.Reason.TABLE_REPLACED;
    }

    private List<@Nullable Bytes> chunks(Transaction snapshot, Table table, List<Bytes> keys) {
        List<Bytes> stored =
                keys.stream().map(key -> PartitionedKeys.stored(keyspace, key)).toList();
        Map<Bytes, Row> rows = snapshot.getAll(table, stored);
        List<@Nullable Bytes> chunks = new ArrayList<>();
        for (Bytes key : stored) chunks.add(rows.containsKey(key) ? rows.get(key).value() : null);
        return chunks;
    }

    Object get(ChunkedValue value, SqlType type) {
        return ValueEncoding.decode(type, content(value), 0, value.length());
    }

    Bytes content(ChunkedValue value) {
        return Objects.requireNonNull(contents.get(value.name()));
    }
}
