package io.capstan.kafka.program;

import io.capstan.core.wire.Codec;
import java.lang.reflect.ParameterizedType;
import java.util.Objects;

/// What the declaration of a [Step] says.
record StepType(int number, Step.Mode mode, Codec<Object> step, Codec<Object> result) {
    private static final ClassValue<StepType> OF_CLASS =
            new ClassValue<>() {
                @Override
                protected StepType computeValue(Class<?> type) {
                    Step.Kind kind = Objects.requireNonNull(type.getAnnotation(Step.Kind.class));
                    var declared = (ParameterizedType) type.getGenericInterfaces()[0];
                    return new StepType(
                            kind.number(),
                            kind.mode(),
                            RecordCodecs.ofType(type),
                            RecordCodecs.ofType(declared.getActualTypeArguments()[0]));
                }
            };

    static StepType of(Class<?> type) {
        return OF_CLASS.get(type);
    }
}
