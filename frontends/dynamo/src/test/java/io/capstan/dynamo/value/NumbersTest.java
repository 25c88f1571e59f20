package io.capstan.dynamo.value;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import java.math.BigDecimal;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class NumbersTest {
    @Test
    void keysSortAsTheNumbersDo() {
        List<Bytes> keys =
                Stream.of(
                                "-9.9e125",
                                "-10",
                                "-1.11",
                                "-1.1",
                                "-1",
                                "-1e-130",
                                "0",
                                "1e-130",
                                "0.5",
                                "1",
                                "1.1",
                                "1.11",
                                "2",
                                "10",
                                "9.9e125")
                        .map(text -> Numbers.ordered(Numbers.parse(text)))
                        .toList();
        assertThat(keys).isSorted().doesNotHaveDuplicates();
    }

    @Test
    void equalNumbersHaveOneForm() {
        assertThat(Stream.of("100", "1e2", "+0100.00", ".1E+3", "100.").map(Numbers::parse))
                .containsOnly(Numbers.checked(BigDecimal.valueOf(100)));
        assertThat(Numbers.parse("0".repeat(400_000) + "1")).isEqualTo(BigDecimal.ONE);
    }

    @Test
    void nothingIsRounded() {
        assertThat(Numbers.parse("9".repeat(38) + "000").precision()).isEqualTo(38);
        assertThatThrownBy(() -> Numbers.parse("9".repeat(39)))
                .hasMessageContaining("38 significant digits");
        assertThatThrownBy(() -> Numbers.parse("1e126")).hasMessageContaining("overflow");
        assertThatThrownBy(() -> Numbers.parse("9e-131")).hasMessageContaining("underflow");
    }

    @Test
    void otherTextsAreNoNumbers() {
        for (String text : List.of("", " 1", "1 ", ".", "-", "1e", "NaN", "0x1", "1e99999999999"))
            assertThatThrownBy(() -> Numbers.parse(text))
                    .hasMessageContaining("cannot be converted to a numeric value");
    }

    @Test
    void digitsAreCountedInPairsFromTheDecimalPoint() {
        assertThat(
                        Stream.of("0", "99", "100", "101", "1.5", "-1", "9".repeat(38))
                                .map(text -> Numbers.size(Numbers.parse(text))))
                .containsExactly(1, 2, 2, 3, 3, 3, 20);
    }
}
