package io.capstan.dynamo.request;

import io.capstan.dynamo.value.Item;
import io.capstan.dynamo.value.Value;
import io.capstan.dynamo.value.ValueJson;
import io.capstan.json.Json;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A request, or a structure in it, that has passed its [Shape]. A member that is null counts as
/// absent.
public record Input(Json.Obj json) {
    public @Nullable Json get(String name) {
        Json value = json.get(name);
        return value instanceof Json.Null ? null : value;
    }

    public boolean has(String name) {
        return get(name) != null;
    }

    /// The member must be present.
    public Json require(String name) {
        return Objects.requireNonNull(get(name), name);
    }

    public String text(String name) {
        return ((Json.Str) require(name)).value();
    }

    public String text(String name, String otherwise) {
        return has(name) ? text(name) : otherwise;
    }

    public boolean flag(String name) {
        return get(name) instanceof Json.Bool(boolean value) && value;
    }

    public long number(String name, long otherwise) {
        return has(name) ? numberOf(require(name)) : otherwise;
    }

    /// A fraction is cut off, and a number out of range becomes the nearest in range.
    static long numberOf(Json value) {
        return (long) Double.parseDouble(ValueJson.as(Json.Num.class, value).text());
    }

    public Item item(String name) {
        return ValueJson.item(require(name));
    }

    /// Empty if it is absent; likewise the lists below.
    public Input structure(String name) {
        return new Input(get(name) instanceof Json.Obj object ? object : new Json.Obj());
    }

    public List<Json> list(String name) {
        return get(name) instanceof Json.Arr(List<Json> elements) ? elements : List.of();
    }

    public List<Input> structures(String name) {
        return list(name).stream().map(each -> new Input((Json.Obj) each)).toList();
    }

    public List<String> texts(String name) {
        return list(name).stream().map(each -> ((Json.Str) each).value()).toList();
    }

    public List<Value> values(String name) {
        return list(name).stream().map(ValueJson::value).toList();
    }

    public Set<String> names() {
        return json.members().keySet();
    }
}
