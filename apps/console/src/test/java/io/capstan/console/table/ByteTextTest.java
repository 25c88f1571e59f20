package io.capstan.console.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import java.util.List;
import org.junit.jupiter.api.Test;

/// Editing must not change bytes that the user did not touch.
class ByteTextTest {
    @Test
    void whatAFormFieldWouldChangeIsShownInHexadecimal() {
        for (Bytes bytes :
                List.of(
                        Bytes.wrap(new byte[] {-1, 65}),
                        Bytes.utf8("a\r\nb"),
                        Bytes.utf8("\\x41"))) {
            assertThat(ByteText.ofValue(bytes)).isEqualTo("\\x" + bytes.hex());
            assertThat(ByteText.parse(ByteText.ofValue(bytes))).isEqualTo(bytes);
        }
        assertThat(ByteText.ofValue(Bytes.utf8("ä\n\\"))).isEqualTo("ä\n\\");
        assertThat(ByteText.ofKey(Bytes.utf8("\n"))).isEqualTo("\\x0a");
    }
}
