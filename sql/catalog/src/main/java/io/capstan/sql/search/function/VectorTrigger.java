package io.capstan.sql.search.function;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.FunctionContext;
import io.capstan.sql.function.TriggerCall;
import io.capstan.sql.search.SearchObjects;
import io.capstan.sql.search.SearchSession;
import io.capstan.sql.type.RecordValue;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// `tsvector_update_trigger` and `tsvector_update_trigger_column`. The arguments of the trigger are
/// the `tsvector` column, the configuration or the column that has it, and the columns of text.
public record VectorTrigger(TriggerCall call, FunctionContext context) {
    public RecordValue fire(boolean configurationIsColumn) {
        List<String> arguments = call.trigger().arguments();
        require(call.trigger().forEachRow(), "must be fired for row");
        require(call.trigger().timing().equals("BEFORE"), "must be fired BEFORE event");
        require(call.newRow() != null, "must be fired for INSERT or UPDATE");
        require(
                arguments.size() >= 3,
                "arguments must be tsvector_field, ts_config, text_field1, ...)");
        RecordValue row = Objects.requireNonNull(call.newRow());
        int target =
                column(
                        row,
                        arguments.get(0),
                        "tsvector ",
                        "tsvector",
                        type -> type.is(SqlType.of(TypeKind.TSVECTOR)));
        long configuration =
                configurationIsColumn
                        ? configurationIn(row, arguments.get(1))
                        : configuration(arguments.get(1));
        List<Integer> sources =
                arguments.stream()
                        .skip(2)
                        .map(name ->
                                column(
                                        row,
                                        name,
                                        "",
                                        "a character",
                                        type -> type.is(SqlType.TEXT) || type.is(SqlType.VARCHAR)))
                        .toList();
        // A statement that sets only the vector keeps it.
        if (hasChanged(row, target)
                && sources.stream().noneMatch(source -> hasChanged(row, source))) return row;
        var texts = new ArrayList<String>();
        for (int source : sources) {
            if (row.values().get(source) instanceof String text) texts.add(text);
        }
        var values = new ArrayList<@Nullable Object>(row.values());
        var objects = new SearchObjects(() -> context.service(SearchSession.class).catalog());
        values.set(target, objects.analyzer(configuration, context).vector(texts, 0));
        return new RecordValue(row.fields(), values);
    }

    private boolean hasChanged(RecordValue row, int column) {
        return call.oldRow() != null
                && !Objects.equals(call.oldRow().values().get(column), row.values().get(column));
    }

    private long configuration(String name) {
        if (name.contains(".")) return context.objectId(TypeKind.REGCONFIG, name);
        throw SqlErrors.of(
                SqlState.INVALID_PARAMETER_VALUE,
                "text search configuration name \"%s\" must be schema-qualified",
                name);
    }

    private static long configurationIn(RecordValue row, String name) {
        int column =
                column(
                        row,
                        name,
                        "configuration ",
                        "regconfig",
                        type -> type.is(SqlType.of(TypeKind.REGCONFIG)));
        if (row.values().get(column) instanceof Long oid) return oid;
        throw SqlErrors.of(
                SqlState.NULL_VALUE_NOT_ALLOWED,
                "configuration column \"%s\" must not be null",
                name);
    }

    private static int column(
            RecordValue row, String name, String role, String typeName, Predicate<SqlType> fits) {
        for (int i = 0; i < row.fields().size(); i++) {
            if (!row.fields().get(i).name().equals(name)) continue;
            if (fits.test(row.fields().get(i).type())) return i;
            throw SqlErrors.of(
                    SqlState.DATATYPE_MISMATCH, "column \"%s\" is not of %s type", name, typeName);
        }
        throw SqlErrors.of(SqlState.UNDEFINED_COLUMN, "%scolumn \"%s\" does not exist", role, name);
    }

    private static void require(boolean condition, String message) {
        if (!condition)
            throw new SqlException(SqlState.INTERNAL_ERROR, "tsvector_update_trigger: " + message);
    }
}
