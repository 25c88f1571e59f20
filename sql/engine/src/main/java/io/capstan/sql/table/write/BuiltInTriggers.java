package io.capstan.sql.table.write;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.TriggerCall;
import io.capstan.sql.schema.BuiltInTrigger;
import io.capstan.sql.search.function.VectorTrigger;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.ValueEncoding;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Runs each [BuiltInTrigger].
final class BuiltInTriggers {
    /// The arguments before it name the column of the vector, and the configuration.
    private static final int FIRST_TEXT_COLUMN = 2;

    private BuiltInTriggers() {}

    static @Nullable RecordValue call(
            BuiltInTrigger function, TriggerCall call, WriteContext context) {
        return switch (function) {
            case SUPPRESS_REDUNDANT_UPDATES_TRIGGER -> unlessRedundant(call);
            case TSVECTOR_UPDATE_TRIGGER ->
                    new VectorTrigger(call, context.functions()).fire(false);
            case TSVECTOR_UPDATE_TRIGGER_COLUMN ->
                    new VectorTrigger(call, context.functions()).fire(true);
        };
    }

    /// Whether an UPDATE that sets only these columns leaves the function nothing to do.
    static boolean ignores(
            BuiltInTrigger function, List<String> arguments, Collection<String> assigned) {
        return function != BuiltInTrigger.SUPPRESS_REDUNDANT_UPDATES_TRIGGER
                && arguments.size() > FIRST_TEXT_COLUMN
                && Collections.disjoint(
                        arguments.subList(FIRST_TEXT_COLUMN, arguments.size()), assigned);
    }

    /// It compares what would be stored, so `1.0` differs from `1.00`.
    private static @Nullable RecordValue unlessRedundant(TriggerCall call) {
        String wanted =
                !call.operation().equals("UPDATE")
                        ? "on update"
                        : !call.trigger().timing().equals("BEFORE")
                                ? "before update"
                                : !call.trigger().forEachRow() ? "for each row" : null;
        if (wanted != null)
            throw new SqlException(
                    SqlState.TRIGGER_PROTOCOL_VIOLATED,
                    "suppress_redundant_updates_trigger: must be called " + wanted);
        RecordValue row = Objects.requireNonNull(call.newRow());
        return encode(row).equals(encode(Objects.requireNonNull(call.oldRow()))) ? null : row;
    }

    private static Bytes encode(RecordValue row) {
        var out = new WireWriter();
        for (int i = 0; i < row.fields().size(); i++)
            ValueEncoding.write(out, row.fields().get(i).type(), row.values().get(i));
        return out.take();
    }
}
