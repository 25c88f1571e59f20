package io.capstan.cql.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.cql.error.CqlException;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;

class CompressionTest {
    private static String restore(Compression compression, String hex) {
        return compression.decompress(Bytes.wrap(HexFormat.of().parseHex(hex))).utf8();
    }

    @Test
    void aCopyMayOverlapWhatItWrites() {
        assertThat(restore(Compression.LZ4, "00000009" + "2261620200" + "1063"))
                .isEqualTo("ababababc");
        assertThat(restore(Compression.SNAPPY, "0b" + "046162" + "0902" + "060200" + "0063"))
                .isEqualTo("abababababc");
    }

    @Test
    void aCopyFromBeforeTheStartOrAHugeLengthIsRefused() {
        assertThatThrownBy(() -> restore(Compression.LZ4, "00000008" + "2261620300"))
                .isInstanceOf(CqlException.class);
        assertThatThrownBy(() -> restore(Compression.SNAPPY, "ffffff07" + "0061"))
                .isInstanceOf(CqlException.class);
    }
}
