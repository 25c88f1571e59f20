package io.capstan.sql.table.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.relation.RowLock;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.KvDirectRead;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvPendingPart;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.ScanSource;
import io.capstan.sql.store.Suspension;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// A table for a query that tries to do with one [KvDirectRead]. Unless a leader on this node
/// answers that at once, it seems empty until it has the answer. Every other call ends with a
/// [Suspension].
public final class DirectRows implements RowStore {
    private static final int MAX_KEYS = 128;

    private final TableDefinition table;
    private final Function<KvDirectRead.Request, @Nullable KvDirectRead> store;
    private KvDirectRead.@Nullable Request request;
    private KvDirectRead.@Nullable Answer answer;
    private @Nullable KvDirectRead read;
    private boolean readsEntries;

    /// `store` returns null if it cannot read directly.
    public DirectRows(
            TableDefinition table, Function<KvDirectRead.Request, @Nullable KvDirectRead> store) {
        this.table = table;
        this.store = store;
    }

    public boolean hasAnswer() {
        return answer != null;
    }

    /// Null if the plan has asked for nothing.
    public @Nullable Suspension send() {
        return read == null ? null : read.send();
    }

    public void takeAnswer() {
        answer = Objects.requireNonNull(read).answer();
        if (answer == null) throw Suspension.NEEDS_THREAD;
    }

    @Override
    public List<@Nullable Bytes> getAll(List<Bytes> keys) {
        if (answer == null && !keys.isEmpty()) ask(keys, null);
        if (answer == null) return Collections.<@Nullable Bytes>nCopies(keys.size(), null);
        List<@Nullable Bytes> values = new ArrayList<>(keys.size());
        for (Bytes key : keys) {
            Bytes value = answer.values().get(key);
            if (value == null && !answer.values().containsKey(key)) throw Suspension.NEEDS_THREAD;
            values.add(value);
        }
        return values;
    }

    @Override
    public List<@Nullable Bytes> getEntries(List<Bytes> keys) {
        readsEntries = true;
        return getAll(keys);
    }

    @Override
    public ScanSource forPlan(boolean readsRows) {
        readsEntries = readsRows;
        return this;
    }

    @Override
    public KvPage scan(KvScan scan) {
        if (scan.continuation() != null) throw Suspension.NEEDS_THREAD;
        if (answer == null) ask(List.of(), scan);
        if (answer == null) return new KvPage(List.of(), null);
        if (request == null || !scan.equals(request.scan())) throw Suspension.NEEDS_THREAD;
        return Objects.requireNonNull(answer.page());
    }

    private void ask(List<Bytes> keys, @Nullable KvScan scan) {
        if (request != null || keys.size() > MAX_KEYS) throw Suspension.NEEDS_THREAD;
        request =
                new KvDirectRead.Request(
                        List.copyOf(keys),
                        scan,
                        readsEntries ? StorageKeys.prefix(table.storage().id()) : Bytes.EMPTY);
        read = store.apply(request);
        if (read == null) throw Suspension.NEEDS_THREAD;
        if (read.isAnswered()) takeAnswer();
    }

    @Override
    public boolean scansAtShards() {
        return true;
    }

    @Override
    public KvPendingPart startScan(RowsToRead.Part part) {
        throw Suspension.NEEDS_THREAD;
    }

    @Override
    public KvPage scanVerified(KvScan scan) {
        throw Suspension.NEEDS_THREAD;
    }

    @Override
    public List<@Nullable Bytes> lock(List<Bytes> keys, RowLock lock) {
        throw Suspension.NEEDS_THREAD;
    }

    @Override
    public void write(Map<Bytes, @Nullable Bytes> values) {
        throw Suspension.NEEDS_THREAD;
    }
}
