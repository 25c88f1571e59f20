package io.capstan.operatorsim.application;

import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.core.Bytes;
import io.capstan.core.request.Expiry;
import io.capstan.core.transaction.CommitProtocol;
import io.capstan.operatorsim.cluster.Cluster;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;

/// Two tables that transactions keep equal. The second counts as an index of the first.
class TablePair extends KeyValues {
    final String second;

    TablePair(Cluster cluster, String name, String options) {
        super(cluster, name, options);
        second = name + "2";
    }

    @Override
    public void create() {
        create(name);
        create(second);
    }

    @Override
    public void put(int key, long value, int ttlSeconds) {
        inBoth((transaction, table) -> {
            if (ttlSeconds == 0) transaction.put(table, bytes(key), bytes(value));
            else transaction.put(table, bytes(key), bytes(value), Duration.ofSeconds(ttlSeconds));
        });
    }

    @Override
    public void delete(int key) {
        inBoth((transaction, table) -> transaction.delete(table, bytes(key)));
    }

    private void inBoth(BiConsumer<Transaction, Table> write) {
        cluster.run(client -> {
            try (Transaction transaction = client.begin()) {
                transaction.useCommitProtocol(
                        cluster.random.pick(List.of(CommitProtocol.values())));
                write.accept(transaction, client.table(name));
                write.accept(transaction, client.table(second));
                transaction.commit();
            }
        });
    }

    @Override
    public List<SortedMap<Integer, Long>> readIndexes() {
        SortedMap<Integer, Long> values = new TreeMap<>();
        read(second).forEach((key, item) -> values.put(key, item.value()));
        return List.of(values);
    }

    /// A transaction may have remained in one table only.
    @Override
    public void repairAfterRecovery() {
        cluster.run(client -> {
            Table copy = client.table(second);
            SortedMap<Bytes, Bytes> surplus = new TreeMap<>();
            copy.scan(Bytes.EMPTY, Bytes.EMPTY, row -> surplus.put(row.key(), row.value()));
            client.table(name)
                    .scan(
                            Bytes.EMPTY,
                            Bytes.EMPTY,
                            row -> {
                                if (!Objects.equals(row.value(), surplus.remove(row.key())))
                                    copy.withExpiry(Expiry.of(row)).put(row.key(), row.value());
                            });
            surplus.keySet().forEach(copy::delete);
        });
    }
}
