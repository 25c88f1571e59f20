package io.capstan.sql.type;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Calls the [TypeHandler] of a type, or of a value whose type is not at hand.
public final class TypeHandlers {
    private static final Map<Class<?>, SqlType> BY_CLASS = byClass();

    private TypeHandlers() {}

    /// A type that can store the value, if its class is that of a handler.
    public static @Nullable SqlType typeOf(Object value) {
        return BY_CLASS.get(value.getClass());
    }

    public static Bytes store(SqlType type, Object value) {
        var out = new WireWriter(24);
        type.kind().handler().store(out, type, value);
        return out.take();
    }

    public static Object load(SqlType type, Bytes content) {
        return type.kind().handler().load(new WireReader(content), type);
    }

    static WireWriter send(WireWriter out, SqlType type, Object value, TypeContext context) {
        type.kind().handler().send(out, type, value, context);
        return out;
    }

    static WireWriter writeKey(WireWriter out, SqlType type, Object value) {
        type.kind().handler().writeKey(out, type, value);
        return out;
    }

    static long sizeBytes(Object value, long otherwise) {
        SqlType type = typeOf(value);
        return type == null ? otherwise : type.kind().handler().sizeBytes(value);
    }

    static @Nullable Conversion conversion(SqlType from, SqlType to) {
        if (from.isArray() != to.isArray()) return VectorType.arrayConversion(from, to);
        if (from.isArray()) return null;
        Conversion own =
                from.kind().hasHandler() ? from.kind().handler().conversion(from, to) : null;
        return own == null && to.kind().hasHandler()
                ? to.kind().handler().conversion(from, to)
                : own;
    }

    private static Map<Class<?>, SqlType> byClass() {
        var types = new LinkedHashMap<Class<?>, SqlType>();
        for (TypeKind kind : TypeKind.values()) {
            if (kind.hasHandler()) types.putIfAbsent(kind.handler().valueClass(), SqlType.of(kind));
        }
        return Collections.unmodifiableMap(types);
    }
}
