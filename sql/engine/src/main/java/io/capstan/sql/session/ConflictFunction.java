package io.capstan.sql.session;

import io.capstan.core.Bytes;
import io.capstan.sql.access.PastRights;
import io.capstan.sql.access.Rights;
import io.capstan.sql.access.RoleGraph;
import io.capstan.sql.access.SessionAccess;
import io.capstan.sql.cell.Conflict;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.schema.TableColumn;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.store.Slots;
import io.capstan.sql.table.BoundText;
import io.capstan.sql.table.KeyFormat;
import io.capstan.sql.table.available.StoredConflicts;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.time.DateTimes;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// One call of `capstan_conflicts`, which lists the values that concurrent writes to an available
/// table have lost.
///
/// @param nodes their names by their tags
record ConflictFunction(Arguments call, TableDefinition table, Map<Bytes, String> nodes) {
    static void register(FunctionRegistry registry) {
        registry.volatileResult()
                .setReturning(
                        "capstan_conflicts(regclass) (key text, column_name text, kind text, kept text, lost text, kept_node text, lost_node text, kept_at timestamptz, lost_at timestamptz, count int8)",
                        call -> rows(call).iterator());
    }

    private static Stream<RecordValue> rows(Arguments call) {
        SessionContext context = SessionFunctions.context(call);
        TableDefinition table =
                context.statement()
                        .namesForFunction()
                        .catalog()
                        .object(TableDefinition.class, call.int4(0))
                        .filter(TableDefinition::hasCells)
                        .orElseThrow(() ->
                                SqlErrors.of(
                                        SqlState.WRONG_OBJECT_TYPE,
                                        "%s has no conflicts, because it is not a table whose rows merge by column",
                                        call.formatted(0)));
        // This verifies the definition, as for a query of the table.
        var _ = context.transaction().rows(table);
        requireRights(context.access(), table);
        var stored = new StoredConflicts(context.database(), table);
        var function = new ConflictFunction(call, table, stored.nodeNames());
        return stored.pages(context.transaction().levels().outsideSnapshots())
                .flatMap(List::stream)
                .flatMap(row ->
                        row.conflicts().all().stream()
                                .filter(conflict -> conflict.belongsTo(table))
                                .map(conflict -> function.row(row.key(), conflict)));
    }

    /// A lost value may be older than the role's grant, as the past of other tables is.
    private static void requireRights(SessionAccess access, TableDefinition table) {
        if (access.isSuperuser()) return;
        Rights rights = access.rights();
        ChangeFunction.requireAllRows(access, rights, table, "its conflicts");
        if (!rights.administers(table) && !PastRights.readsAllHistory(rights.who()))
            throw access.denial("permission denied for the conflicts of table " + table.name())
                    .withHint(
                            "Read them as the table's owner, or as a member of "
                                    + RoleGraph.READ_ALL_HISTORY
                                    + ".");
    }

    private RecordValue row(Bytes key, Conflict conflict) {
        TableColumn column =
                conflict.kind() == Conflict.Kind.DISCARDED ? null : table.column(conflict.column());
        return call.record(
                new BoundText(KeyFormat.of(table, table.primaryKey().orElseThrow()), call.context())
                        .of(key),
                column == null ? null : column.name(),
                conflict.kind().name().toLowerCase(Locale.ROOT),
                literal(column, conflict.kept()),
                literal(column, conflict.lost()),
                node(conflict.kept()),
                node(conflict.lost()),
                time(conflict.kept()),
                time(conflict.lost()),
                conflict.count());
    }

    /// As SQL writes it, so that a NULL differs from a value that is not kept.
    private @Nullable String literal(@Nullable TableColumn column, Conflict.Side side) {
        if (column == null || side.field() == null) return null;
        return BoundText.literal(column.type(), side.value(column.type()), call.context())
                .orElse(null);
    }

    private @Nullable String node(Conflict.Side side) {
        return side.slot().isEmpty() ? null : nodes.get(side.slot().slice(0, Slots.TAG_BYTES));
    }

    /// The rows that a conversion has copied have no time, only small numbers.
    private static @Nullable Long time(Conflict.Side side) {
        return side.unixNanos() <= Integer.MAX_VALUE
                ? null
                : DateTimes.fromUnixMicros(side.unixNanos() / 1_000);
    }
}
