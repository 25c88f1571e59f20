package io.capstan.backup.cluster;

import io.capstan.backup.row.RowCursor;
import io.capstan.backup.row.SavedRow;
import io.capstan.client.ReadOptions;
import io.capstan.client.Requests;
import io.capstan.client.gateway.LoadingMark;
import io.capstan.client.gateway.RedisFlush;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.Table;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.request.Command;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import java.util.List;
import java.util.Optional;

/// A database of Redis or the tree of ZooKeeper. A restore closes it, since its clients may be
/// connected.
public record ClosableTable(Table table) {
    /// Empties a database of Redis in memory. If it were dropped, a client's next command would
    /// create it as a durable one.
    public void flush() {
        BlockingRequests.await(
                table.command(new Command.Program(Requests.UNNUMBERED, RedisFlush.CALL)));
    }

    /// The row that commands change with their keys, or the [LoadingMark]. Empty before the first.
    public Optional<Bytes> state() {
        return table.get(LoadingMark.KEY, ReadOptions.at(Consistency.LINEARIZABLE)).map(Row::value);
    }

    /// It refuses all commands from now on, until its saved state is back.
    public void close() {
        table.put(LoadingMark.KEY, LoadingMark.VALUE);
    }

    /// The [#state] that the mark of a closed database has replaced.
    public Optional<Bytes> stateBeforeClosing(CapstanClient client, TableEntry entry) {
        HybridTime closed =
                table.get(LoadingMark.KEY, ReadOptions.at(Consistency.LINEARIZABLE))
                        .orElseThrow()
                        .version();
        SavedRow row =
                new Snapshot(client, closed.previous())
                        .read(entry, new KeyRange(LoadingMark.KEY, LoadingMark.KEY.prefixEnd()))
                        .next();
        return Optional.ofNullable(row)
                .filter(found -> found.routingKey().equals(LoadingMark.KEY))
                .map(found -> found.values().getFirst().bytes());
    }

    /// The rows of a closed database, with this state in place of the mark.
    public static RowCursor reopened(RowCursor rows, Optional<Bytes> state) {
        RowCursor kept =
                rows.filter(row -> state.isPresent() || !row.routingKey().equals(LoadingMark.KEY));
        return () -> {
            SavedRow row = kept.next();
            return row == null || !row.routingKey().equals(LoadingMark.KEY)
                    ? row
                    : new SavedRow(
                            LoadingMark.KEY,
                            List.of(
                                    new SavedRow.Value(
                                            state.orElseThrow(),
                                            row.values().getFirst().expiry())));
        };
    }

    /// False, and it stays open, if a command has changed it since it had this [#state].
    public boolean closeIfUnchanged(Optional<Bytes> state) {
        return table.compareAndSet(LoadingMark.KEY, state, LoadingMark.VALUE);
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
