package io.capstan.sql.replication;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.sql.api.SqlHistory;
import io.capstan.sql.schema.Publication;
import io.capstan.sql.schema.PublishedTable;
import io.capstan.sql.schema.ReplicaIdentity;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.table.RowFilter;
import io.capstan.sql.table.RowFormat;
import io.capstan.sql.table.StoredTable;
import io.capstan.sql.type.BinaryFormat;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TextFormat;
import io.capstan.sql.type.ValueEncoding;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Reads the stored rows of one published table, by the catalog of one moment.
///
/// The rows of a partition can be **shown** as those of an ancestor, whose columns may have another
/// order.
final class StreamedTable {
    final PublishedTable published;
    final SqlCatalog catalog;
    final ReplicaIdentity identity;

    private final SqlHistory history;
    private final StreamSession session;
    private final RowFormat format;

    /// For each column of the shown table, its position in the stored one.
    private final int[] storedPositions;

    private final BitSet neededColumns = new BitSet();
    private final UniqueIndexes unique;
    private final Map<Publication.Action, Predicate<@Nullable Object[]>> filters =
            new EnumMap<>(Publication.Action.class);

    StreamedTable(
            PublishedTable published,
            SqlCatalog catalog,
            SqlHistory history,
            StreamSession session) {
        this.published = published;
        this.catalog = catalog;
        this.history = history;
        this.session = session;
        identity = ReplicaIdentity.of(catalog, shown());
        format = new StoredTable(catalog.schema(stored().schemaOid()).name(), stored()).format();
        List<String> names = stored().columns().stream().map(TableColumn::name).toList();
        storedPositions =
                shown().columns().stream()
                        .mapToInt(column -> names.indexOf(column.name()))
                        .toArray();
        for (TableColumn column : published.columns()) need(column.number());
        published
                .filters()
                .values()
                .forEach(any -> any.forEach(filter -> filter.columns().forEach(this::need)));
        unique = new UniqueIndexes(this, session.functions());
    }

    /// The same storage, by another catalog.
    StreamedTable describedAs(PublishedTable other, SqlCatalog otherCatalog) {
        return new StreamedTable(other, otherCatalog, history, session);
    }

    private void need(int shownNumber) {
        neededColumns.set(storedPositions[shown().position(shownNumber)]);
    }

    TableDefinition stored() {
        return published.stored();
    }

    TableDefinition shown() {
        return published.shown();
    }

    /// Unlike names and positions, it is the same before and after a change of the schema.
    int storedNumberOf(TableColumn shownColumn) {
        return stored().columns()
                .get(storedPositions[shown().position(shownColumn.number())])
                .number();
    }

    boolean publishes(Publication.Action action) {
        return published.filters().containsKey(action);
    }

    /// With the columns of the shown table; those that nobody needs are null. The row was current
    /// at `time`.
    @Nullable Object[] decode(Bytes key, Bytes value, HybridTime time) {
        @Nullable Object[] row = decodeStored(key, value, time, neededColumns);
        @Nullable Object[] shown = new Object[storedPositions.length];
        for (int i = 0; i < shown.length; i++) shown[i] = row[storedPositions[i]];
        return shown;
    }

    @Nullable Object[] decodeStored(Bytes key, Bytes value, HybridTime time, BitSet columns) {
        String keyspace = stored().storage().keyspace().name();
        return format.decode(
                key,
                value,
                columns,
                (large, type) ->
                        ValueEncoding.decode(
                                type, history.read(keyspace, large, time), 0, large.length()));
    }

    UniqueIndexes unique() {
        return unique;
    }

    boolean isUnique(TableColumn shownColumn) {
        return unique.use(storedPositions[shown().position(shownColumn.number())]);
    }

    Bytes print(TableColumn column, Object value, boolean isBinary) {
        SqlType type = column.type();
        if (isBinary) return BinaryFormat.encode(type, value, session.functions());
        return mayNameObjects(type.scalar().base())
                ? session.inStatement(() -> TextFormat.encode(type, value, session.functions()))
                : TextFormat.encode(type, value, session.functions());
    }

    private static boolean mayNameObjects(SqlType type) {
        return type.category() == 'C' || type.name().startsWith("reg");
    }

    /// For an action that it publishes.
    boolean passesFilter(Publication.Action action, @Nullable Object[] row) {
        if (Objects.requireNonNull(published.filters().get(action)).isEmpty()) return true;
        return filters.computeIfAbsent(
                        action,
                        _ ->
                                RowFilter.bind(
                                        catalog,
                                        shown(),
                                        Objects.requireNonNull(published.filters().get(action)),
                                        session.functions()))
                .test(row);
    }
}
