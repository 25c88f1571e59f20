package io.capstan.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JsonOutputTest {
    @Test
    void noTextCanEndTheScriptElement() {
        assertThat(JsonOutput.SCRIPT.print(Map.of("a", List.of(1, Optional.empty(), "</b>&\"é"))))
                .isEqualTo("{\"a\":[1,null,\"\\u003c/b>\\u0026\\u0022\\u00e9\"]}");
    }
}
