package io.capstan.cli.sql;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import org.junit.jupiter.api.Test;

class LineSourceTest {
    @Test
    void everyKindOfLineEndEndsALineAndIsKept() throws IOException {
        LineSource lines = LineSource.of(new StringReader("-- a\rb\r\n\rc\nd\r"));
        for (String expected : List.of("-- a\r", "b\r\n", "\r", "c\n", "d\r"))
            assertThat(lines.next()).isEqualTo(expected);
        assertThat(lines.next()).isNull();
    }
}
