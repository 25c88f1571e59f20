package io.capstan.sql.function.json;

import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.type.ArrayValue;
import io.capstan.sql.type.json.Json;
import io.capstan.sql.type.json.JsonArray;
import io.capstan.sql.type.json.JsonObject;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;

/// Makes changed copies of `jsonb` documents.
public final class JsonEditing {
    /// What happens at the end of a path.
    private enum Change {
        DELETE,
        REPLACE,
        REPLACE_OR_ADD,
        INSERT_BEFORE,
        INSERT_AFTER
    }

    private final List<@Nullable Object> path;
    private final Change change;
    private final Json value;

    private JsonEditing(ArrayValue path, Change change, Json value) {
        this.path = flat(path).elements();
        this.change = change;
        this.value = value;
    }

    public static void register(FunctionRegistry registry) {
        registry.scalar("||(jsonb, jsonb) jsonb", a -> concatenate(a.jsonb(0), a.jsonb(1)));
        registry.scalar("-(jsonb, text) jsonb", a -> withoutKeys(a.jsonb(0), List.of(a.text(1))));
        registry.scalar(
                "-(jsonb, text[]) jsonb",
                a -> withoutKeys(a.jsonb(0), JsonContainment.texts(flat(a.array(1)))));
        registry.scalar("-(jsonb, int4) jsonb", JsonEditing::withoutItem);
        registry.scalar("#-(jsonb, text[]) jsonb", a -> editPath(a, a.array(1), Change.DELETE));
        registry.scalar(
                "jsonb_set(jsonb, text[], jsonb, bool?) jsonb",
                a ->
                        editPath(
                                a,
                                a.array(1),
                                !a.has(3) || a.bool(3) ? Change.REPLACE_OR_ADD : Change.REPLACE));
        registry.scalar(
                "jsonb_insert(jsonb, text[], jsonb, bool?) jsonb",
                a ->
                        editPath(
                                a,
                                a.array(1),
                                a.has(3) && a.bool(3)
                                        ? Change.INSERT_AFTER
                                        : Change.INSERT_BEFORE));
        registry.acceptingNulls()
                .scalar(
                        "jsonb_set_lax(jsonb, text[], jsonb, bool?, text?) jsonb",
                        JsonEditing::setLax);
        registry.scalar("jsonb_strip_nulls(jsonb) jsonb", a -> withoutNulls(a.jsonb(0)));
    }

    private static @Nullable Json setLax(Arguments a) {
        if (a.isNull(0) || a.isNull(1) || (a.count() > 3 && a.isNull(3))) return null;
        String treatment = a.count() > 4 ? a.textOr(4, "") : "use_json_null";
        return switch (a.has(2) && (a.count() <= 4 || !a.isNull(4)) ? "use_json_null" : treatment) {
            case "use_json_null" ->
                    editPath(
                            a,
                            a.array(1),
                            !a.has(3) || a.bool(3) ? Change.REPLACE_OR_ADD : Change.REPLACE);
            case "delete_key" -> editPath(a, a.array(1), Change.DELETE);
            case "return_target" -> a.jsonb(0);
            case "raise_exception" ->
                    throw new SqlException(
                            SqlState.NULL_VALUE_NOT_ALLOWED, "JSON value must not be null");
            default ->
                    throw invalid(
                            "null_value_treatment must be \"delete_key\", \"return_target\", \"use_json_null\", or \"raise_exception\"");
        };
    }

    private static ArrayValue flat(ArrayValue texts) {
        if (texts.dimensions().size() > 1)
            throw new SqlException(
                    SqlState.ARRAY_SUBSCRIPT_ERROR, "wrong number of array subscripts");
        return texts;
    }

    private static Json concatenate(Json a, Json b) {
        if (a instanceof JsonObject left && b instanceof JsonObject right)
            return left.edit(members -> members.putAll(right.members()));
        var items = new ArrayList<>(JsonContainment.itemsOrSelf(a));
        items.addAll(JsonContainment.itemsOrSelf(b));
        return new JsonArray(items);
    }

    private static Json withoutKeys(Json json, Collection<String> keys) {
        if (json instanceof JsonObject object)
            return object.edit(members -> keys.forEach(members::remove));
        if (!(json instanceof JsonArray array)) throw invalid("cannot delete from scalar");
        return new JsonArray(
                array.items().stream()
                        .filter(item ->
                                !(item instanceof Json.Text(String text) && keys.contains(text)))
                        .toList());
    }

    private static Json withoutItem(Arguments a) {
        if (a.jsonb(0) instanceof JsonObject)
            throw invalid("cannot delete from object using integer index");
        return editPath(a, ArrayValue.of(List.of(a.formatted(1))), Change.DELETE);
    }

    private static Json withoutNulls(Json json) {
        if (json instanceof JsonArray array) {
            var items = new ArrayList<>(array.items());
            items.replaceAll(JsonEditing::withoutNulls);
            return new JsonArray(items);
        }
        if (!(json instanceof JsonObject object)) return json;
        return object.edit(members -> {
            members.values().removeIf(Json.Null.class::isInstance);
            members.replaceAll((_, member) -> withoutNulls(member));
        });
    }

    private static Json editPath(Arguments a, ArrayValue path, Change change) {
        Json document = a.jsonb(0);
        if (document.isScalar())
            throw invalid(
                    "cannot " + (change == Change.DELETE ? "delete" : "set") + " path in scalar");
        var editing = new JsonEditing(path, change, a.has(2) ? a.jsonb(2) : new Json.Null());
        boolean isEmpty =
                document instanceof JsonObject object
                        ? object.members().isEmpty()
                        : JsonContainment.itemsOrSelf(document).isEmpty();
        return path.size() == 0 || (isEmpty && !editing.mayAdd())
                ? document
                : editing.edit(document, 0);
    }

    private Json edit(Json json, int level) {
        String element = "path element at position " + (level + 1);
        if (!(path.get(level) instanceof String step))
            throw new SqlException(SqlState.NULL_VALUE_NOT_ALLOWED, element + " is null");
        if (json instanceof JsonObject object)
            return object.edit(members -> editMember(members, step, level));
        if (!(json instanceof JsonArray array)) return json;
        OptionalInt index = JsonAccess.asIndex(step);
        if (index.isEmpty())
            throw new SqlException(
                    SqlState.INVALID_TEXT_REPRESENTATION,
                    element + " is not an integer: \"" + step + "\"");
        var items = new ArrayList<>(array.items());
        editItem(items, index.getAsInt() + (index.getAsInt() < 0 ? items.size() : 0), level);
        return new JsonArray(items);
    }

    private void editMember(Map<String, Json> members, String key, int level) {
        Json old = members.get(key);
        if (old == null) {
            if (isLast(level) && mayAdd()) members.put(key, value);
        } else if (!isLast(level)) {
            members.put(key, edit(old, level + 1));
        } else {
            switch (change) {
                case DELETE -> members.remove(key);
                case REPLACE, REPLACE_OR_ADD -> members.put(key, value);
                case INSERT_BEFORE, INSERT_AFTER -> throw invalid("cannot replace existing key");
            }
        }
    }

    private void editItem(List<Json> items, int index, int level) {
        if (index < 0 || index >= items.size()) {
            if (isLast(level) && mayAdd()) items.add(index < 0 ? 0 : items.size(), value);
        } else if (!isLast(level)) {
            items.set(index, edit(items.get(index), level + 1));
        } else {
            switch (change) {
                case DELETE -> items.remove(index);
                case REPLACE, REPLACE_OR_ADD -> items.set(index, value);
                case INSERT_BEFORE -> items.add(index, value);
                case INSERT_AFTER -> items.add(index + 1, value);
            }
        }
    }

    private boolean isLast(int level) {
        return level == path.size() - 1;
    }

    private boolean mayAdd() {
        return change != Change.DELETE && change != Change.REPLACE;
    }

    private static SqlException invalid(String message) {
        return new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
    }
}
