package io.capstan.verify.live;

import io.capstan.client.net.Table;
import io.capstan.client.net.Transaction;
import io.capstan.core.Bytes;
import io.capstan.core.request.Row;
import io.capstan.verify.transaction.TransactionWorkload;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Gives a workload the rows of a real transaction, as text.
record TransactionRows(Transaction transaction, Table table) implements TransactionWorkload.Rows {
    @Override
    public Map<String, String> getAll(List<String> keys) {
        return text(transaction.getAll(table, keys.stream().map(Bytes::utf8).toList()).values());
    }

    @Override
    public Map<String, String> scanPrefix(String prefix) {
        return text(transaction.scanPrefix(table, Bytes.utf8(prefix)));
    }

    @Override
    public void lock(String key) {
        transaction.getForUpdate(table, Bytes.utf8(key));
    }

    @Override
    public void put(String key, String value) {
        transaction.put(table, Bytes.utf8(key), Bytes.utf8(value));
    }

    private static Map<String, String> text(Collection<Row> rows) {
        return rows.stream()
                .collect(Collectors.toMap(row -> row.key().utf8(), row -> row.value().utf8()));
    }
}
