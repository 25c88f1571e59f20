package io.capstan.sql.type;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.wire.WireWriter;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeyDecodingTest {
    private static final List<Samples> DECODABLE =
            Samples.all().stream()
                    .filter(samples ->
                            !samples.type().isArray()
                                    && !samples.type().kind().hasHandler()
                                    && !List.of("interval", "jsonb").contains(samples.toString()))
                    .toList();

    @Test
    void aKeyGivesAnEqualValueInBothDirectionsUnlessItIsCutShort() {
        for (Samples samples : DECODABLE)
            for (Object value : samples.ascending())
                for (boolean descending : List.of(false, true)) {
                    var out = new WireWriter();
                    KeyEncoding.write(out, samples.type(), value, descending, false);
                    Bytes key = out.take();
                    Object found =
                            KeyDecoding.first(key, samples.type(), descending, false)
                                    .orElseThrow(() -> new AssertionError(samples + " " + value))
                                    .value();
                    assertThat(KeyEncoding.encode(samples.type(), found))
                            .isEqualTo(KeyEncoding.encode(samples.type(), value));
                    Bytes cut = key.slice(0, key.length() - 1);
                    assertThat(KeyDecoding.first(cut, samples.type(), descending, false)).isEmpty();
                }
    }

    @Test
    void anyBytesGiveAValueWithThatKeyOrNothing() {
        var random = new Random(1);
        for (Samples samples : DECODABLE)
            for (int i = 0; i < 300; i++) {
                byte[] key = new byte[2 + random.nextInt(20)];
                for (int at = 0; at < key.length; at++)
                    key[at] = (byte) (random.nextInt(6) + (random.nextBoolean() ? 0 : 0x7e));
                key[0] = 1;
                KeyDecoding.first(Bytes.wrap(key), samples.type(), false, false)
                        .ifPresent(part ->
                                assertThat(KeyEncoding.encode(samples.type(), part.value()))
                                        .isEqualTo(Bytes.wrap(key, 0, part.length())));
            }
    }
}
