package io.capstan.sql.session;

import io.capstan.core.Bytes;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.schema.TableDefinition;
import io.capstan.sql.tentative.HeldAccess;
import io.capstan.sql.tentative.JournalRemoval;
import io.capstan.sql.tentative.SideStore;
import io.capstan.sql.tentative.TentativeTransaction;
import io.capstan.sql.tentative.TentativeTransaction.Cell;
import io.capstan.sql.tentative.TentativeTransaction.ChangedRow;
import io.capstan.sql.tentative.TentativeTransaction.Request;
import io.capstan.sql.tentative.TentativeTransaction.Step;
import io.capstan.sql.tentative.ValueText;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.UnreadValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The functions by which a session tells that it is tentative, and a database's owner looks at
/// held transactions, settles them, and removes a side.
final class TentativeFunctions {
    private TentativeFunctions() {}

    static void register(FunctionRegistry registry) {

        // A replay must get the answer that the client got.
        registry.scalar(
                "capstan_is_tentative() bool",
                call -> SessionFunctions.context(call).side().trace() != null);
        registry.setReturning(
                "capstan_held_statements(int8) (number int4, statement text, parameters text[], answer text)",
                call -> statements(call).iterator());
        registry.setReturning(
                "capstan_held_rows(int8) (table_name text, key text, operation text, column_name text, before text, after text, present text)",
                call -> rows(call).iterator());
        registry.setReturning(
                "capstan_retry(int8) (id int8, applied bool, detail text)",
                call -> retry(call, false).iterator());
        registry.setReturning(
                "capstan_apply(int8) (id int8, applied bool, detail text)",
                call -> retry(call, true).iterator());
        registry.setReturning(
                "capstan_discard(int8) int8",
                call -> settlement(call).discard(call.int8(0), false).iterator());
        registry.setReturning(
                "capstan_discard(int8, bool) int8",
                call -> settlement(call).discard(call.int8(0), call.bool(1)).iterator());
        registry.scalar("capstan_remove_side(text) void", call -> removeSide(call, false));
        registry.scalar(
                "capstan_remove_side(text, bool) void", call -> removeSide(call, call.bool(1)));
    }

    private static SessionContext asOwner(Arguments call) {
        SessionContext context = SessionFunctions.context(call);
        var _ = context.statement().namesForFunction();
        context.access().requireDatabaseOwner(context.database().name());
        return context;
    }

    /// For what commits by itself.
    private static SessionContext toChange(Arguments call, String what) {
        SessionContext context = asOwner(call);
        context.requireReadWrite(what);
        context.state().requireNoBlock(what);
        if (context.side().isTentative()) throw SideStore.mustWait(what);
        context.statement().forbidRepetition();
        return context;
    }

    private static Settlement settlement(Arguments call) {
        return new Settlement(toChange(call, "settling a held transaction"));
    }

    private static Stream<RecordValue> retry(Arguments call, boolean ownValuesWin) {
        return settlement(call).retry(call.int8(0), ownValuesWin).stream()
                .map(each -> call.record(each.id(), each.isApplied(), each.detail()));
    }

    private static String removeSide(Arguments call, boolean discardsJournal) {
        new JournalRemoval(toChange(call, "capstan_remove_side()").database())
                .ofSide(call.text(0), discardsJournal);
        return "";
    }

    /// Empty if the owner is no member of its user's role. An error would end a query over all.
    private static Optional<TentativeTransaction> recordOf(Arguments call) {
        SessionContext context = asOwner(call);
        return Optional.of(Settlement.find(context.database(), call.int8(0)).record())
                .filter(record -> new HeldAccess(context.access()).actsFor(record.user()));
    }

    private static Stream<RecordValue> statements(Arguments call) {
        List<Step> steps = recordOf(call).map(TentativeTransaction::steps).orElse(List.of());
        return IntStream.range(0, steps.size() - 1)
                .mapToObj(i ->
                        call.record(
                                i + 1L,
                                steps.get(i).request().text(),
                                parameters(steps.get(i).request()),
                                steps.get(i).answer().describe()));
    }

    private static ArrayValue parameters(Request request) {
        List<@Nullable Object> texts = new ArrayList<>();
        for (UnreadValue value : request.parameters()) {
            Bytes bytes = value.bytes();
            texts.add(bytes == null ? null : value.isBinary() ? "\\x" + bytes.hex() : bytes.utf8());
        }
        return ArrayValue.of(texts);
    }

    private static Stream<RecordValue> rows(Arguments call) {
        SessionContext context = SessionFunctions.context(call);
        List<RecordValue> rows = new ArrayList<>();
        var access = new HeldAccess(context.access());
        for (ChangedRow row : recordOf(call).map(TentativeTransaction::changes).orElse(List.of())) {
            if (!access.seesRowsOf(row.tableOid())) continue;
            Map<Integer, String> present = presentValues(context, row);
            for (Cell cell : row.cells())
                if (cell.isChanged())
                    rows.add(
                            call.record(
                                    row.table(),
                                    row.keyText(),
                                    row.operation().name().toLowerCase(Locale.ROOT),
                                    cell.column(),
                                    cell.before(),
                                    cell.after(),
                                    present.get(cell.number())));
        }
        return rows.stream();
    }

    /// By the numbers of the columns; none if the row is gone. It checks no rights.
    static Map<Integer, String> presentValues(SessionContext context, ChangedRow changed) {
        Map<Integer, String> values = new TreeMap<>();
        TableDefinition table =
                context.names()
                        .catalog()
                        .object(TableDefinition.class, changed.tableOid())
                        .orElse(null);
        if (table == null) return values;
        if (!changed.key().startsWith(StorageKeys.prefix(table.storage().id()))) return values;
        Bytes stored = context.rowsToRead(table).getAll(List.of(changed.key())).getFirst();
        if (stored == null) return values;
        @Nullable Object[] row =
                context.writable(table).stored().decode(changed.key(), stored, context);
        for (int i = 0; i < table.columns().size(); i++)
            values.put(
                    table.columns().get(i).number(),
                    ValueText.of(table.columns().get(i).type(), row[i]));
        return values;
    }
}
