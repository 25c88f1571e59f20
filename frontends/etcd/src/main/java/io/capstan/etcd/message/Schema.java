package io.capstan.etcd.message;

import io.capstan.core.Bytes;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The fields of a message, derived from the components of its record.
///
/// Fields are numbered from 1 in the order of the components, and named in snake case, unless
/// [Field] says otherwise. A `List` is a repeated field, and an absent message is null. The last
/// constant of an enum stands for all numbers that it does not know.
final class Schema {
    private static final ClassValue<Schema> OF_RECORD =
            new ClassValue<>() {
                @Override
                protected Schema computeValue(Class<?> type) {
                    return new Schema(type);
                }
            };

    enum Kind {
        INT64,
        UINT64,
        UINT32,
        BOOL,
        ENUM,
        BYTES,
        STRING,
        MESSAGE
    }

    /// One field. `type` is that of an element if it is repeated.
    record Slot(
            int index,
            int number,
            String name,
            Kind kind,
            Class<?> type,
            boolean repeated,
            List<?> constants,
            MethodHandle accessor) {
        boolean isVarint() {
            return kind.compareTo(Kind.BYTES) < 0;
        }

        @Nullable Object of(Object message) {
            try {
                return (Object) accessor.invokeExact(message);
            } catch (Throwable impossible) {
                throw new IllegalStateException(impossible);
            }
        }

        Object constant(long number) {
            boolean isKnown = number >= 0 && number < constants.size();
            return isKnown ? constants.get((int) number) : constants.getLast();
        }

        @Nullable Object absent() {
            if (repeated) return List.of();
            return switch (kind) {
                case INT64, UINT64 -> 0L;
                case UINT32 -> 0;
                case BOOL -> false;
                case ENUM -> constants.getFirst();
                case BYTES -> Bytes.EMPTY;
                case STRING -> "";
                case MESSAGE -> null;
            };
        }
    }

    private final List<Slot> slots = new ArrayList<>();
    private final @Nullable Slot[] byNumber;
    private final @Nullable Object[] absent;
    private final MethodHandle constructor;

    static Schema of(Class<?> type) {
        return OF_RECORD.get(type);
    }

    private Schema(Class<?> type) {
        RecordComponent[] components = type.getRecordComponents();
        Class<?>[] types =
                Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
        try {
            for (RecordComponent component : components) slots.add(slot(component));
            constructor =
                    MethodHandles.publicLookup()
                            .unreflectConstructor(type.getConstructor(types))
                            .asSpreader(Object[].class, types.length)
                            .asType(MethodType.methodType(Object.class, Object[].class));
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(type + " is not a public record", e);
        }
        byNumber = new Slot[lastNumber() + 1];
        absent = new Object[slots.size()];
        for (Slot slot : slots) {
            byNumber[slot.number()] = slot;
            absent[slot.index()] = slot.absent();
        }
    }

    private int lastNumber() {
        return slots.isEmpty() ? 0 : slots.getLast().number();
    }

    private Slot slot(RecordComponent component) throws IllegalAccessException {
        Field field = component.getAnnotation(Field.class);
        Class<?> type =
                component.getGenericType() instanceof ParameterizedType list
                        ? (Class<?>) list.getActualTypeArguments()[0]
                        : component.getType();
        return new Slot(
                slots.size(),
                field != null && field.number() > 0 ? field.number() : lastNumber() + 1,
                field != null && !field.name().isEmpty()
                        ? field.name()
                        : component.getName().replaceAll("[A-Z]", "_$0").toLowerCase(Locale.ROOT),
                kind(type, field != null && field.unsigned()),
                type,
                component.getType() == List.class,
                type.isEnum() ? List.of(type.getEnumConstants()) : List.of(),
                MethodHandles.publicLookup()
                        .unreflect(component.getAccessor())
                        .asType(MethodType.methodType(Object.class, Object.class)));
    }

    private static Kind kind(Class<?> type, boolean unsigned) {
        if (type == long.class || type == Long.class) return unsigned ? Kind.UINT64 : Kind.INT64;
        if (type == int.class) return Kind.UINT32;
        if (type == boolean.class) return Kind.BOOL;
        if (type == Bytes.class) return Kind.BYTES;
        if (type == String.class) return Kind.STRING;
        return type.isEnum() ? Kind.ENUM : Kind.MESSAGE;
    }

    List<Slot> slots() {
        return slots;
    }

    @Nullable Slot numbered(long number) {
        return number < byNumber.length ? byNumber[(int) number] : null;
    }

    /// Whether encodings leave the value out.
    boolean isAbsent(Slot slot, Object value) {
        return value.equals(absent[slot.index()]);
    }

    /// The components of a message without any field.
    @Nullable Object[] blank() {
        return absent.clone();
    }

    @SuppressWarnings("unchecked") // a repeated slot holds a list
    void set(@Nullable Object[] values, Slot slot, Object value) {
        if (!slot.repeated()) {
            values[slot.index()] = value;
        } else if (values[slot.index()] instanceof ArrayList<?> earlier) {
            ((List<Object>) earlier).add(value);
        } else {
            values[slot.index()] = new ArrayList<>(List.of(value));
        }
    }

    Object create(@Nullable Object[] values) {
        try {
            return (Object) constructor.invokeExact(values);
        } catch (Throwable impossible) {
            throw new IllegalStateException(impossible);
        }
    }
}
