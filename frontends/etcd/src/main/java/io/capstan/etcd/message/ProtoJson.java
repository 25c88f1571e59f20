package io.capstan.etcd.message;

import io.capstan.core.Bytes;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.etcd.message.Schema.Slot;
import io.capstan.json.Json;
import java.util.Base64;
import java.util.List;

/// Reads and writes the records of [Schema] in proto3's mapping to JSON: bytes in base64, numbers
/// of 64 bits as strings, enums by name, and no fields that are zero. Unknown members are skipped.
public final class ProtoJson {
    private ProtoJson() {}

    public static Json write(Record message) {
        Schema schema = Schema.of(message.getClass());
        Json.Obj object = new Json.Obj();
        for (Slot slot : schema.slots()) {
            Object value = slot.of(message);
            if (value == null || schema.isAbsent(slot, value)) continue;
            object.put(
                    slot.name(),
                    value instanceof List<?> all
                            ? Json.of(all.stream().map(each -> write(slot, each)).toList())
                            : write(slot, value));
        }
        return object;
    }

    private static Json write(Slot slot, Object value) {
        return switch (slot.kind()) {
            case INT64, ENUM, STRING -> Json.of(value.toString());
            case UINT64 -> Json.of(Long.toUnsignedString((Long) value));
            case UINT32 -> Json.of(Integer.toUnsignedLong((Integer) value));
            case BOOL -> Json.of(((Boolean) value).booleanValue());
            case BYTES -> Json.of(Base64.getEncoder().encodeToString(((Bytes) value).toArray()));
            case MESSAGE -> write((Record) value);
        };
    }

    /// Throws [MalformedDataException] if the value is no such message.
    public static <M extends Record> M read(Class<M> type, Json json) {
        return type.cast(message(type, json));
    }

    private static Object message(Class<?> type, Json json) {
        Schema schema = Schema.of(type);
        var values = schema.blank();
        if (json instanceof Json.Null) return schema.create(values);
        if (!(json instanceof Json.Obj object)) throw mismatch(json, type.getSimpleName());
        for (Slot slot : schema.slots()) {
            Json member = object.get(slot.name());
            if (member == null) member = object.get(camelCase(slot.name()));
            if (member == null || member instanceof Json.Null) continue;
            if (!slot.repeated()) schema.set(values, slot, value(slot, member));
            else if (member instanceof Json.Arr(List<Json> all))
                for (Json each : all) schema.set(values, slot, value(slot, each));
            else throw mismatch(member, slot.name());
        }
        return schema.create(values);
    }

    private static String camelCase(String name) {
        int at = name.indexOf('_');
        return at < 0
                ? name
                : name.substring(0, at)
                        + Character.toUpperCase(name.charAt(at + 1))
                        + camelCase(name.substring(at + 2));
    }

    private static Object value(Slot slot, Json json) {
        try {
            return switch (slot.kind()) {
                case INT64 -> Long.parseLong(digits(slot, json));
                case UINT64 -> Long.parseUnsignedLong(digits(slot, json));
                case UINT32 -> Integer.parseUnsignedInt(digits(slot, json));
                case BOOL -> {
                    if (json instanceof Json.Bool(boolean value)) yield value;
                    throw mismatch(json, slot.name());
                }
                case ENUM -> constant(slot, json);
                case BYTES -> base64(text(slot, json));
                case STRING -> text(slot, json);
                case MESSAGE -> message(slot.type(), json);
            };
        } catch (NumberFormatException e) {
            throw mismatch(json, slot.name());
        }
    }

    private static Bytes base64(String text) {
        try {
            if (text.length() % 4 == 0 || text.indexOf('\n') >= 0)
                return Bytes.wrap(
                        Base64.getDecoder().decode(text.replace("\n", "").replace("\r", "")));
        } catch (IllegalArgumentException e) {
            throw new MalformedDataException("illegal base64 data");
        }
        throw new MalformedDataException(
                "illegal base64 data at input byte " + text.length() / 4 * 4);
    }

    private static Object constant(Slot slot, Json json) {
        if (!(json instanceof Json.Str(String name)))
            return slot.constant(Long.parseLong(digits(slot, json)));
        for (Object constant : slot.constants())
            if (constant.toString().equals(name)) return constant;
        throw new MalformedDataException("unknown value for enum " + slot.type().getSimpleName());
    }

    private static String digits(Slot slot, Json json) {
        return json instanceof Json.Num(String text) ? text : text(slot, json);
    }

    private static String text(Slot slot, Json json) {
        if (json instanceof Json.Str(String text)) return text;
        throw mismatch(json, slot.name());
    }

    private static MalformedDataException mismatch(Json json, String target) {
        String kind =
                switch (json) {
                    case Json.Null _ -> "null";
                    case Json.Bool _ -> "bool";
                    case Json.Num _ -> "number";
                    case Json.Str _ -> "string";
                    case Json.Arr _ -> "array";
                    case Json.Obj _ -> "object";
                };
        return new MalformedDataException("json: cannot unmarshal " + kind + " into " + target);
    }
}
