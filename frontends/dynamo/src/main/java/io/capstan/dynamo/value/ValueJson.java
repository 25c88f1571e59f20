package io.capstan.dynamo.value;

import io.capstan.core.Bytes;
import io.capstan.json.Json;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/// The JSON form of values, such as `{"N": "1"}`. Reading checks all rules that do not depend on a
/// table.
public final class ValueJson {
    private static final int MAX_NAME_BYTES = 65_535;

    private ValueJson() {}

    public static Item item(Json json) {
        return item(json, 1);
    }

    public static Value value(Json json) {
        return value(json, 1);
    }

    private static Item item(Json json, int depth) {
        SortedMap<String, Value> attributes = new TreeMap<>();
        as(Json.Obj.class, json)
                .members()
                .forEach((name, value) -> attributes.put(checkedName(name), value(value, depth)));
        return new Item(attributes);
    }

    public static String checkedName(String name) {
        if (name.isEmpty()) throw ApiException.invalidParameter("Empty attribute name");
        if (Item.utf8Length(name) > MAX_NAME_BYTES)
            throw ApiException.invalidParameter(
                    "Attribute name is too large, must be less than 65536 bytes");
        return name;
    }

    private static Value value(Json json, int depth) {
        if (depth > Value.MAX_DEPTH) throw ApiException.nestedTooDeeply();
        Value value = null;
        if (!(json instanceof Json.Null)) {
            for (Map.Entry<String, Json> member : as(Json.Obj.class, json).members().entrySet()) {
                ValueType type = ValueType.named(member.getKey()).orElse(null);
                if (type == null || member.getValue() instanceof Json.Null) continue;
                if (value != null)
                    throw ApiException.validation(
                            "Supplied AttributeValue has more than one datatypes set, must contain exactly one of the supported datatypes");
                value = typed(type, member.getValue(), depth);
            }
        }
        if (value == null)
            throw ApiException.validation(
                    "Supplied AttributeValue is empty, must contain exactly one of the supported datatypes");
        return value;
    }

    private static Value typed(ValueType type, Json body, int depth) {
        return switch (type) {
            case S, N, B -> scalar(type, body);
            case BOOL -> new Value.Bool(as(Json.Bool.class, body).value());
            case NULL -> {
                if (!as(Json.Bool.class, body).value())
                    throw ApiException.invalidParameter(
                            "Null attribute value types must have the value of true");
                yield new Value.Null();
            }
            case L ->
                    new Value.ListOf(
                            as(Json.Arr.class, body).elements().stream()
                                    .map(each -> value(each, depth + 1))
                                    .toList());
            case M -> item(body, depth + 1);
            case SS, NS, BS ->
                    set(
                            type,
                            as(Json.Arr.class, body).elements().stream()
                                    .map(each -> scalar(type.memberType(), each))
                                    .toList());
        };
    }

    private static Value.Scalar scalar(ValueType type, Json body) {
        String text = as(Json.Str.class, body).value();
        if (type == ValueType.S) return new Value.Text(text);
        if (type == ValueType.N) return new Value.Decimal(Numbers.parse(text));
        if (text.length() % 4 != 0)
            throw new ApiException(
                    ErrorType.SERIALIZATION,
                    "Base64 encoded length is expected a multiple of 4 bytes but found: "
                            + text.length());
        try {
            return new Value.Binary(Bytes.wrap(Base64.getDecoder().decode(text)));
        } catch (IllegalArgumentException e) {
            throw new ApiException(
                    ErrorType.SERIALIZATION, "Invalid Base64 character in a binary value");
        }
    }

    public static Value.SetOf set(ValueType type, List<Value.Scalar> members) {
        if (members.isEmpty())
            throw ApiException.invalidParameter(
                    type == ValueType.BS
                            ? "Binary sets should not be empty"
                            : "An "
                                    + (type == ValueType.SS ? "string" : "number")
                                    + " set  may not be empty");
        Value.SetOf set = Value.SetOf.of(type, members);
        if (set.members().size() == members.size()) return set;
        if (type == ValueType.NS)
            throw ApiException.validation("Input collection contains duplicates");
        throw ApiException.invalidParameter(
                "Input collection "
                        + members.stream().map(ValueJson::text).toList()
                        + (type == ValueType.BS ? "of type BS" : "")
                        + " contains duplicates.");
    }

    /// Refuses JSON of another kind than the API has at this place.
    public static <T extends Json> T as(Class<T> kind, Json json) {
        if (kind.isInstance(json)) return kind.cast(json);
        String wanted =
                kind == Json.Str.class ? "String" : kind == Json.Num.class ? "Integer" : "Boolean";
        boolean wantsContainer = kind == Json.Obj.class || kind == Json.Arr.class;
        throw new ApiException(
                ErrorType.SERIALIZATION,
                switch (json) {
                    case Json.Obj _ -> "Start of structure or map found where not expected";
                    case Json.Arr _ -> "Start of list found where not expected";
                    case Json.Null _ -> "Unexpected null";
                    case Json.Str _ ->
                            wantsContainer
                                    ? "Unexpected field type"
                                    : "STRING_VALUE cannot be converted to " + wanted;
                    case Json.Num _ ->
                            wantsContainer
                                    ? "Unexpected field type"
                                    : "NUMBER_VALUE cannot be converted to " + wanted;
                    case Json.Bool bool ->
                            wantsContainer
                                    ? "Unexpected field type"
                                    : (bool.value() ? "TRUE" : "FALSE")
                                            + "_VALUE cannot be converted to "
                                            + wanted;
                });
    }

    public static Json.Obj ofItem(Item item) {
        Json.Obj json = new Json.Obj();
        item.attributes().forEach((name, value) -> json.put(name, of(value)));
        return json;
    }

    public static Json of(Value value) {
        return new Json.Obj()
                .put(
                        value.type().name(),
                        switch (value) {
                            case Value.Scalar scalar -> Json.of(text(scalar));
                            case Value.Bool bool -> Json.of(bool.isTrue());
                            case Value.Null _ -> Json.of(true);
                            case Value.ListOf list ->
                                    Json.of(list.elements().stream().map(ValueJson::of).toList());
                            case Value.SetOf set ->
                                    Json.of(
                                            set.members().stream()
                                                    .map(member -> Json.of(text(member)))
                                                    .toList());
                            case Item item -> ofItem(item);
                        });
    }

    public static String text(Value.Scalar scalar) {
        return switch (scalar) {
            case Value.Text text -> text.text();
            case Value.Decimal decimal -> decimal.number().toPlainString();
            case Value.Binary binary ->
                    Base64.getEncoder().encodeToString(binary.bytes().toArray());
        };
    }
}
