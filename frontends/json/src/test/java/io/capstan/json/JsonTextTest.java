package io.capstan.json;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class JsonTextTest {
    @Test
    void numbersAndTheOrderOfMembersAreKept() {
        String text = "{\"z\":[9223372036854775809,1.10,-0,1E+400],\"a\":{\"é\":null,\"b\":true}}";
        assertThat(JsonText.print(JsonText.parse(text)).utf8()).isEqualTo(text);
    }

    @Test
    void whatIsNoSingleValueIsRefused() {
        for (String text : List.of("", "{", "[1,", "{\"a\":}", "{} {}", "01", "\"a"))
            assertThatThrownBy(() -> JsonText.parse(text), text).isInstanceOf(MalformedJson.class);
    }

    @Test
    void deepNestingIsRefused() {
        assertThatThrownBy(() -> JsonText.parse("[".repeat(100_000)))
                .isInstanceOfSatisfying(
                        MalformedJson.class, failure -> assertThat(failure.isTooDeep()).isTrue());
    }
}
