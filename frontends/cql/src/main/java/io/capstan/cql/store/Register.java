package io.capstan.cql.store;

import io.capstan.client.Promise;
import io.capstan.client.Requests;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.request.Command;
import io.capstan.core.request.Condition;
import io.capstan.core.request.Expiry;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.util.List;

/// What the register of a partition holds: the timestamp of its last conditional write, and that
/// write until a majority is known to have it. The timestamps of one register rise.
///
/// `version` is that of the register's row; zero if there is none.
record Register(long timestamp, List<RowWrite> pending, HybridTime version) {
    static final Register NONE = new Register(Long.MIN_VALUE, List.of(), HybridTime.ZERO);

    /// A register without a pending write goes after this time. It is far longer than an operation
    /// takes, so that none can find a register absent twice and miss a write in between.
    private static final Duration LIFETIME = Duration.ofMinutes(5);

    static Register of(List<Row> rows) {
        if (rows.isEmpty()) return NONE;
        Row row = rows.getFirst();
        RowWrite.Stored stored = RowWrite.Stored.decode(row.value());
        return stored == null
                ? new Register(Long.MIN_VALUE, List.of(), row.version())
                : new Register(stored.time(), stored.writes(), row.version());
    }

    /// Replaces exactly this state.
    Command replaceBy(Bytes key, Bytes value, Expiry expiry) {
        Condition unchanged =
                version.equals(HybridTime.ZERO)
                        ? new Condition.Absent(key)
                        : new Condition.VersionIs(key, version);
        return Requests.operation(
                List.of(unchanged), List.of(new Mutation.Put(key, value, Bytes.EMPTY, expiry)));
    }

    /// Notes that a majority has the pending write, unless the register has changed.
    Promise<?> clear(TableRequests requests, TableEntry registers, Bytes key) {
        Bytes value = new RowWrite.Stored(timestamp, List.of()).encode();
        return requests.submit(
                registers,
                key,
                replaceBy(key, value, new Expiry.After(LIFETIME)),
                Level.SERIAL,
                StoreOutcome.Step.CAS);
    }
}
