package io.capstan.core.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import io.capstan.core.Bytes;
import io.capstan.core.random.Randomness;
import io.capstan.core.wire.CodecCases.CodecCase;
import io.capstan.kernel.sample.RandomValues;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks the rules of [Codec] for every codec of this module and every record type that it
/// encodes.
class CodecPropertiesTest {
    private static final int ROUNDS = Integer.getInteger("capstan.rounds", 1);
    private static final int VALUES_PER_KIND = 40 * ROUNDS;
    private static final int MUTATIONS_PER_KIND = 300 * ROUNDS;

    static List<CodecCase<?>> families() {
        return CodecCases.ALL;
    }

    @ParameterizedTest
    @MethodSource("families")
    <T> void decodingGivesTheEncodedValue(CodecCase<T> family) {
        forValues(
                family,
                VALUES_PER_KIND,
                (random, value) ->
                        assertThat(family.codec().decode(family.codec().encode(value)))
                                .isEqualTo(value));
    }

    @ParameterizedTest
    @MethodSource("families")
    <T> void aValueCutShortIsMalformed(CodecCase<T> family) {
        forValues(
                family,
                4 * ROUNDS,
                (random, value) -> {
                    Bytes whole = family.codec().encode(value);
                    for (int length = 0; length < whole.length(); length++) {
                        Bytes part = whole.slice(0, length);
                        assertThatThrownBy(() -> family.codec().decode(part))
                                .isInstanceOf(MalformedDataException.class);
                    }
                });
    }

    @ParameterizedTest
    @MethodSource("families")
    <T> void aTrailingByteIsMalformed(CodecCase<T> family) {
        forValues(
                family,
                20,
                (random, value) -> {
                    Bytes more = family.codec().encode(value).concat(Bytes.wrap(new byte[1]));
                    assertThatThrownBy(() -> family.codec().decode(more))
                            .isInstanceOf(MalformedDataException.class);
                });
    }

    @ParameterizedTest
    @MethodSource("families")
    <T> void alteredBytesAreMalformedOrTheOnlyFormOfAnotherValue(CodecCase<T> family) {
        forValues(
                family,
                MUTATIONS_PER_KIND,
                (random, value) -> {
                    Bytes altered = ByteCorruptor.corrupt(family.codec().encode(value), random);
                    decodesToItsOnlyFormOrIsMalformed(family, altered);
                });
    }

    @ParameterizedTest
    @MethodSource("families")
    <T> void randomBytesAreMalformedOrTheOnlyFormOfAValue(CodecCase<T> family) {
        Randomness random = new Randomness(7).stream(family.name());
        for (int i = 0; i < 2_000 * ROUNDS; i++)
            decodesToItsOnlyFormOrIsMalformed(family, ByteCorruptor.randomBytes(random));
    }

    @ParameterizedTest
    @MethodSource("families")
    <T> void forgedBytesAllocateASmallMultipleOfThemselves(CodecCase<T> family) {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        forValues(
                family,
                20 * ROUNDS,
                (random, value) -> {
                    Bytes altered = ByteCorruptor.corrupt(family.codec().encode(value), random);
                    tryToDecode(family, altered);
                    long before = threads.getCurrentThreadAllocatedBytes();
                    tryToDecode(family, altered);
                    long allocated = threads.getCurrentThreadAllocatedBytes() - before;
                    assertThat(allocated).isLessThan(64L * altered.length() + 16_384);
                });
    }

    private static <T> void decodesToItsOnlyFormOrIsMalformed(CodecCase<T> family, Bytes bytes) {
        T value;
        try {
            value = family.codec().decode(bytes);
        } catch (MalformedDataException expected) {
            if (Objects.requireNonNullElse(expected.getMessage(), "").isEmpty()) throw expected;
            return;
        }
        assertThat(family.codec().encode(value)).isEqualTo(bytes);
        assertThat(value.toString()).isNotEmpty();
    }

    /// Returns whether the bytes can be decoded. Creates nothing else, so that only the decoder's
    /// allocations are measured.
    private static <T> boolean tryToDecode(CodecCase<T> family, Bytes bytes) {
        try {
            return family.type().isInstance(family.codec().decode(bytes));
        } catch (MalformedDataException expected) {
            return false;
        }
    }

    private static <T> void forValues(
            CodecCase<T> family, int times, BiConsumer<Randomness, T> law) {
        for (Class<?> kind : RandomValues.recordTypes(family.type())) {
            Randomness random = new Randomness(1).stream(kind.getName());
            RandomValues samples = new RandomValues(random.stream("values"));
            for (int i = 0; i < times; i++)
                law.accept(random, family.type().cast(samples.draw(kind)));
        }
    }
}
