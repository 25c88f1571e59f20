package io.capstan.bench.kv;

import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.client.net.Table;
import io.capstan.client.transaction.TransactionOptions;
import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Row;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;

/// A read-only transaction that reads ten different random rows in one step.
record SnapshotReadCall(Table table, BenchRows rows, TransactionOptions options)
        implements BenchCall {
    private static final int ROWS = 10;

    SnapshotReadCall {
        if (rows.keys().size() < ROWS)
            throw CapstanException.refused(
                    ErrorCode.MALFORMED, "a transaction reads " + ROWS + " rows; use more --keys");
    }

    @Override
    public void start(CapstanClient session, Randomness random, Consumer<String> completed) {
        Set<Bytes> keys = LinkedHashSet.newLinkedHashSet(ROWS);
        while (keys.size() < ROWS) keys.add(random.pick(rows.keys()));
        session.transactAsync(options, transaction -> transaction.getAllAsync(table, keys))
                .whenComplete((found, failure) ->
                        completed.accept(
                                failure == null
                                        ? error(found.values())
                                        : BenchCall.errorOf(failure)));
    }

    private String error(Collection<Row> found) {
        for (Row row : found) if (!row.value().equals(rows.value())) return WRONG_ANSWER;
        return found.size() == ROWS ? SUCCESS : WRONG_ANSWER;
    }
}
