package io.capstan.sql.table.available;

import io.capstan.core.Bytes;
import io.capstan.kernel.cell.Cells;
import io.capstan.sql.cell.CounterBound;
import io.capstan.sql.cell.Shares;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.schema.UpdateRule;
import io.capstan.sql.store.KvCells;
import io.capstan.sql.store.KvOwners;
import io.capstan.sql.store.KvPage;
import io.capstan.sql.store.KvScan;
import io.capstan.sql.store.ReadLevel;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.TableSwitch;
import java.math.BigDecimal;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The shares of all bounded counters of a table. Each method reads all its rows.
public final class TableShares {
    /// So many counters are granted anew in one transaction.
    static final int MAX_REGRANTS = 1_024;

    /// One account of one counter.
    ///
    /// @param key SQL's
    /// @param node null for a replica that has left
    public record Share(
            Bytes key, TableColumn column, @Nullable String node, State state, BigDecimal amount) {}

    /// What can be done with a [Share].
    public enum State {
        FREE,
        /// A commit has taken it, and its outcome is not known here.
        RESERVED,
        /// Its replica has moved, and it will be granted anew.
        MOVING,
        FROZEN
    }

    private final Database database;
    private final TableDefinition table;
    private final List<CounterBound> bounds;
    private final AvailableStorage storage;
    private final KvCells store;

    public TableShares(Database database, TableDefinition table) {
        this.database = database;
        this.table = table;
        bounds = CounterBound.allOf(table);
        storage = new AvailableStorage(database, table);
        store = storage.store;
    }

    private Stream<Map.Entry<BoundedRow, Shares>> counters(Function<KvScan, KvPage> source) {
        if (bounds.isEmpty()) return Stream.empty();
        return storage.pages(source)
                .flatMap(List::stream)
                .flatMap(row ->
                        bounds.stream()
                                .map(bound ->
                                        Map.entry(
                                                new BoundedRow(store, table, row.key(), bound),
                                                new Shares(bound, Cells.decode(row.value())))))
                .filter(counter -> counter.getValue().insertedAt() != 0);
    }

    public Stream<Share> list(ReadLevel level) {
        return counters(scan -> store.scan(scan, level)).flatMap(TableShares::sharesOf);
    }

    private static Stream<Share> sharesOf(Map.Entry<BoundedRow, Shares> counter) {
        BoundedRow row = counter.getKey();
        KvOwners.Members members = row.owners().recent();
        Map<Bytes, String> nodes = new LinkedHashMap<>();
        members.of(row.storedKey()).forEach(owner -> nodes.put(owner.account(), owner.node()));
        return Stream.concat(nodes.keySet().stream(), counter.getValue().accounts().stream())
                .distinct()
                .map(account ->
                        new Share(
                                row.key(),
                                row.bound().column(),
                                nodes.get(Shares.ownerOf(account)),
                                stateOf(account, nodes.containsKey(account), members),
                                row.bound().amountOf(counter.getValue().balance(account))));
    }

    private static State stateOf(Bytes account, boolean isOfOwner, KvOwners.Members members) {
        if (isOfOwner) return State.FREE;
        if (Shares.isFrozen(account, members)) return State.FROZEN;
        return Shares.isReservation(account) ? State.RESERVED : State.MOVING;
    }

    /// Spreads the shares by demand, and grants [IdleShares] anew. Returns for how many counters it
    /// has done the latter.
    public long tend(boolean recounts) {
        if (bounds.isEmpty()) return 0;
        var _ = members();
        long changed = 0;
        Map<BoundedRow, Shares> idle = new LinkedHashMap<>();
        for (var rest = counters(store::scanAllReplicas).iterator(); rest.hasNext(); ) {
            Map.Entry<BoundedRow, Shares> counter = rest.next();
            counter.getKey().spread(counter.getValue());
            if (sharesOf(counter)
                    .anyMatch(share ->
                            share.state != State.FREE && (recounts || share.state != State.FROZEN)))
                idle.put(counter.getKey(), counter.getValue());
            if (idle.isEmpty() || (idle.size() < MAX_REGRANTS && rest.hasNext())) continue;
            changed += new IdleShares(database, idle, recounts).regrant();
            idle.clear();
        }
        return changed;
    }

    private KvOwners.Members members() {
        return store.owners(table.storage().keyspace().name()).newest();
    }

    /// A copy of the table has only the values, and so would sell what may be sold. Returns the
    /// check that nothing was lost since.
    public Runnable requireNoneFrozen(SqlCatalog catalog) {
        if (bounds.isEmpty()) return () -> {};
        KvOwners.Members before = members();
        counters(store::scanAllReplicas)
                .forEach(counter -> {
                    if (counter.getValue().hasFrozen(before))
                        throw frozen(catalog, counter.getKey());
                });
        return () -> {
            if (!members().lost().equals(before.lost())) throw TableSwitch.interrupted();
        };
    }

    static SqlException frozen(SqlCatalog catalog, BoundedRow row) {
        String name =
                Identifiers.quote(catalog.schema(row.table().schemaOid()).name())
                        + "."
                        + Identifiers.quote(row.table().name());
        return SqlErrors.of(
                        SqlState.CANNOT_CONNECT_NOW,
                        "shares of \"%s\" in table \"%s\" are frozen: a lost disk or a restore may hide that they were spent",
                        row.bound().column().name(),
                        row.table().name())
                .withHint(
                        (UpdateRule.of(row.table()) == UpdateRule.ASSIGNED
                                        ? "Assign the counter its true value, or accept"
                                        : "Accept")
                                + " all present values with SELECT capstan_recount('"
                                + name.replace("'", "''")
                                + "').");
    }
}
