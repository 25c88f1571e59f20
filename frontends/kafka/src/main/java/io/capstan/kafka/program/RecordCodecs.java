package io.capstan.kafka.program;

import io.capstan.core.Bytes;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/// Derives the stored form of a record from its components, in their order. An enum is stored as
/// the position of its constant. `StoredFormatTest` pins all these shapes.
public final class RecordCodecs {
    private static final ClassValue<Codec<Object>> OF_CLASS =
            new ClassValue<>() {
                @Override
                protected Codec<Object> computeValue(Class<?> type) {
                    return untyped(derive(type));
                }
            };

    private RecordCodecs() {}

    @SuppressWarnings("unchecked")
    public static <T> Codec<T> of(Class<T> type) {
        return (Codec<T>) OF_CLASS.get(type);
    }

    /// Also for lists and optional values.
    static Codec<Object> ofType(Type type) {
        if (!(type instanceof ParameterizedType generic)) return OF_CLASS.get((Class<?>) type);
        Codec<Object> element = ofType(generic.getActualTypeArguments()[0]);
        return untyped(
                generic.getRawType() == Optional.class ? Codec.optional(element) : listOf(element));
    }

    @SuppressWarnings("unchecked")
    private static Codec<Object> untyped(Codec<?> codec) {
        return (Codec<Object>) codec;
    }

    private static Codec<?> derive(Class<?> type) {
        if (type == long.class || type == Long.class)
            return Codec.<Long>of((value, out) -> out.i64(value), WireReader::i64);
        if (type == int.class)
            return Codec.<Integer>of((value, out) -> out.i32(value), WireReader::i32);
        if (type == boolean.class || type == Boolean.class)
            return Codec.<Boolean>of((value, out) -> out.bool(value), WireReader::bool);
        if (type == String.class)
            return Codec.<String>of((value, out) -> out.text(value), WireReader::text);
        if (type == Bytes.class)
            return Codec.<Bytes>of((value, out) -> out.bytes(value), WireReader::bytes);
        return type.isEnum() ? constantOf(List.of(type.getEnumConstants())) : recordOf(type);
    }

    private static Codec<Object> constantOf(List<?> constants) {
        return Codec.of(
                (value, out) -> out.u8(constants.indexOf(value)),
                in -> {
                    int position = in.u8();
                    if (position < constants.size()) return constants.get(position);
                    throw new MalformedDataException("no constant has the position " + position);
                });
    }

    private static Codec<List<Object>> listOf(Codec<Object> element) {
        return Codec.of(
                (list, out) -> {
                    out.varint(list.size());
                    for (Object each : list) element.write(each, out);
                },
                in -> {
                    List<Object> list = new ArrayList<>();
                    for (int left = in.count(); left > 0; left--) list.add(element.read(in));
                    return list;
                });
    }

    private static Codec<Object> recordOf(Class<?> type) {
        List<RecordComponent> parts = List.of(type.getRecordComponents());
        List<Method> accessors = parts.stream().map(RecordComponent::getAccessor).toList();
        List<Codec<Object>> codecs =
                parts.stream().map(part -> ofType(part.getGenericType())).toList();
        Constructor<?> constructor =
                reflect(() ->
                        type.getDeclaredConstructor(
                                parts.stream()
                                        .map(RecordComponent::getType)
                                        .toArray(Class<?>[]::new)));
        constructor.setAccessible(true);
        accessors.forEach(accessor -> accessor.setAccessible(true));
        return Codec.of(
                (value, out) -> {
                    for (int i = 0; i < codecs.size(); i++) {
                        Method accessor = accessors.get(i);
                        codecs.get(i).write(reflect(() -> accessor.invoke(value)), out);
                    }
                },
                in -> {
                    Object[] values = new Object[codecs.size()];
                    for (int i = 0; i < values.length; i++) values[i] = codecs.get(i).read(in);
                    return reflect(() -> constructor.newInstance(values));
                });
    }

    private interface Reflective<T> {
        T get() throws ReflectiveOperationException;
    }

    private static <T> T reflect(Reflective<T> call) {
        try {
            return call.get();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
    }
}
