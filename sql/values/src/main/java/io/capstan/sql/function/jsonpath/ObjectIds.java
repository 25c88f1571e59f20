package io.capstan.sql.function.jsonpath;

import io.capstan.core.Bytes;
import io.capstan.sql.type.BinaryFormat;
import io.capstan.sql.type.SqlType;
import io.capstan.sql.type.TypeContext;
import io.capstan.sql.type.json.Json;
import io.capstan.sql.type.json.JsonArray;
import io.capstan.sql.type.json.JsonObject;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/// The ids that `.keyvalue()` gives the objects of one *base*: the document, the variables, or a
/// pair that it has made itself. As in PostgreSQL, an id is made of the base's number and the
/// offset that the object would have in PostgreSQL's storage of the base.
final class ObjectIds {
    private static final long IDS_PER_BASE = 10_000_000_000L;
    private static final int WORD_BYTES = 4;

    private record Placed(JsonObject object, long offset) {}

    private final Json base;
    private final long number;
    private final List<Placed> objects = new ArrayList<>();

    /// Paths visit objects in their order, so a search goes on where the last one ended.
    private int position;

    ObjectIds(Json base, long number) {
        this.base = base;
        this.number = number;
    }

    @SuppressWarnings("ReferenceEquality") // Equal objects at two places have two ids.
    long of(JsonObject object) {
        if (objects.isEmpty()) place(base, 0);
        for (int i = 0; i < objects.size() && objects.get(position).object != object; i++)
            position = (position + 1) % objects.size();
        return number * IDS_PER_BASE + (objects.isEmpty() ? 0 : objects.get(position).offset);
    }

    /// Returns the offset after the value.
    private long place(Json value, long offset) {
        long aligned = Math.ceilDiv(offset, WORD_BYTES) * WORD_BYTES;
        return switch (value) {
            case Json.Null _, Json.Bool _ -> offset;
            case Json.Text(String text) -> offset + Bytes.utf8(text).length();
            // The wire format has a header of 8 bytes, the stored one of 6.
            case Json.Numeric(BigDecimal decimal) ->
                    aligned
                            + BinaryFormat.encode(SqlType.NUMERIC, decimal, TypeContext.UTC)
                                    .length()
                            - 2;
            case JsonArray array ->
                    placeAll(array.items(), aligned + WORD_BYTES * (1L + array.items().size()));
            case JsonObject object -> {
                objects.add(new Placed(object, aligned));
                long keyBytes =
                        object.members().keySet().stream()
                                .mapToLong(key -> Bytes.utf8(key).length())
                                .sum();
                yield placeAll(
                        object.members().values(),
                        aligned + WORD_BYTES * (1 + 2L * object.members().size()) + keyBytes);
            }
        };
    }

    private long placeAll(Collection<Json> values, long offset) {
        long end = offset;
        for (Json value : values) end = place(value, end);
        return end;
    }
}
