package io.capstan.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JsonObjectTest {
    @Test
    void fieldsKeepTheirOrderAndMayShareAName() {
        JsonObject object =
                new JsonObject()
                        .put("z", 1L)
                        .put("a", Optional.empty())
                        .put("a", List.of(true, Optional.of("x"), Duration.ZERO))
                        .put("map", Map.of(7, new JsonObject()))
                        .put("part", JsonObject.decimal(0.5, 3));
        assertThat(object)
                .hasToString(
                        "{\"z\":1,\"a\":null,\"a\":[true,\"x\",\"PT0S\"],\"map\":{\"7\":{}},\"part\":0.500}");
    }

    @Test
    void onlyQuotesBackslashesAndControlCharactersAreEscaped() {
        assertThat(JsonObject.print("\"\\/\n\t\r\b\f\u001f\u007fé\u2028😀"))
                .isEqualTo("\"\\\"\\\\/\\n\\t\\u000d\\u0008\\u000c\\u001f\u007fé\u2028😀\"");
    }
}
