package io.capstan.backup.cluster;

import io.capstan.backup.row.RowCursor;
import io.capstan.backup.row.SavedRow;
import io.capstan.client.ReadOptions;
import io.capstan.client.Requests;
import io.capstan.client.gateway.GatewayDescription;
import io.capstan.client.gateway.GatewayKind;
import io.capstan.client.gateway.LoadingMark;
import io.capstan.client.gateway.RedisFlush;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.request.Command;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.program.Partitions;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// A database of Redis, the tree of ZooKeeper or a table of Kafka. A restore closes it, partition
/// by partition, since its clients may be connected.
public record ClosableTable(Table table) {
    private static final ReadOptions LATEST = ReadOptions.at(Consistency.LINEARIZABLE);

    /// Empties a database of Redis in memory. If it were dropped, a client's next command would
    /// create it as a durable one.
    public void flush() {
        BlockingRequests.await(
                table.command(new Command.Program(Requests.UNNUMBERED, RedisFlush.CALL)));
    }

    public Optional<GatewayDescription.Counters> counters() {
        return GatewayKind.keeping(table.name(), table.policy().keepsPrefixes())
                .flatMap(gateway -> gateway.counters(table.name()));
    }

    /// Whether a restore has closed it, and has not finished.
    public boolean isClosed() {
        return state(LoadingMark.KEY).filter(LoadingMark.VALUE::equals).isPresent();
    }

    /// By key, the rows that commands change with their data, or the [LoadingMark]. Each is empty
    /// before the first command.
    public SortedMap<Bytes, Optional<Bytes>> states() {
        SortedMap<Bytes, Optional<Bytes>> states = new TreeMap<>();
        List<Bytes> fixed = LoadingMark.keysOf(table.name());
        if (!fixed.isEmpty()) {
            fixed.forEach(key -> states.put(key, state(key)));
            return states;
        }
        states.put(LoadingMark.KEY, Optional.empty());
        for (Optional<Row> next = firstFrom(Bytes.EMPTY); next.isPresent(); ) {
            Bytes key = LoadingMark.keyIn(next.get().key());
            state(key).ifPresent(state -> states.put(key, Optional.of(state)));
            Bytes end = Partitions.around(key).until();
            next = end.isEmpty() ? Optional.empty() : firstFrom(end);
        }
        return states;
    }

    private Optional<Row> firstFrom(Bytes key) {
        for (Bytes after = Bytes.EMPTY; ; ) {
            CapstanClient.Page page = table.page(key, Bytes.EMPTY, 1, after, LATEST);
            if (!page.rows().isEmpty() || page.more().isEmpty())
                return page.rows().stream().findFirst();
            after = page.more();
        }
    }

    private Optional<Bytes> state(Bytes key) {
        return table.get(key, LATEST).map(Row::value);
    }

    /// The partition refuses all commands from now on, until its saved state is back.
    public void close(Bytes key) {
        table.put(key, LoadingMark.VALUE);
    }

    /// False, and it stays open, if a command has changed it since it had this state.
    public boolean closeIfUnchanged(Bytes key, Optional<Bytes> state) {
        return table.compareAndSet(key, state, LoadingMark.VALUE);
    }

    /// Takes the mark back, before any other row has changed.
    public void reopen(Bytes key, Optional<Bytes> state) {
        state.ifPresentOrElse(value -> table.put(key, value), () -> table.delete(key));
    }

    /// The state that a mark has replaced. Ask soon: a topic keeps old versions only for seconds.
    public Optional<Bytes> stateBeforeClosing(CapstanClient client, Bytes key) {
        HybridTime closed = table.get(key, LATEST).orElseThrow().version();
        SavedRow row =
                new Snapshot(client, closed.previous())
                        .read(table.entry(), new KeyRange(key, key.prefixEnd()))
                        .next();
        return Optional.ofNullable(row)
                .filter(found -> found.routingKey().equals(key))
                .map(found -> found.values().getFirst().bytes());
    }

    /// The rows of a closed table, with these states in place of the marks.
    public static RowCursor reopened(RowCursor rows, Map<Bytes, Optional<Bytes>> states) {
        RowCursor kept = rows.filter(row -> !Optional.empty().equals(states.get(row.routingKey())));
        return () -> {
            SavedRow row = kept.next();
            Optional<Bytes> state =
                    row == null
                            ? Optional.empty()
                            : states.getOrDefault(row.routingKey(), Optional.empty());
            if (row == null || state.isEmpty()) return row;
            return new SavedRow(
                    row.routingKey(),
                    List.of(new SavedRow.Value(state.get(), row.values().getFirst().expiry())));
        };
    }

    /// Whether these rows are those of a database that a restore has closed.
    public static boolean isClosedIn(RowCursor rows) {
        SavedRow state =
                rows.filter(row -> row.routingKey().compareTo(LoadingMark.KEY) >= 0).next();
        return state != null
                && state.routingKey().equals(LoadingMark.KEY)
                && state.values().getFirst().bytes().equals(LoadingMark.VALUE);
    }
}
