package io.capstan.core.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.TableId;
import io.capstan.core.time.Dot;
import io.capstan.core.time.VectorClock;
import io.capstan.core.time.WriterIncarnation;
import org.junit.jupiter.api.Test;

class CausalContextCodecTest {
    private static final TableId TABLE = new TableId(7);
    private static final Bytes KEY = Bytes.utf8("ann");
    private static final VectorClock SEEN =
            VectorClock.EMPTY
                    .with(new Dot(new WriterIncarnation(new ReplicaId(1), 3), 12))
                    .with(new Dot(new WriterIncarnation(new ReplicaId(2), 1), 400));
    private static final Bytes CONTEXT = CausalContextCodec.write(TABLE, KEY, SEEN);

    /// Clients send contexts from one release to all later ones.
    private static final String WRITTEN_BY_0_1 =
            "0189487c48020000000000000001030c000000000000000201900388ef96f5";

    @Test
    void decodingGivesTheEncodedContext() {
        assertThat(CausalContextCodec.read(TABLE, KEY, CONTEXT))
                .isEqualTo(new ParseResult.Value<>(SEEN));
        assertThat(CONTEXT.hex()).isEqualTo(WRITTEN_BY_0_1);
    }

    @Test
    void aContextOfAnotherRowIsRefused() {
        assertThat(CausalContextCodec.read(TABLE, Bytes.utf8("bob"), CONTEXT))
                .isEqualTo(new ParseResult.Invalid<>("the context belongs to another row"));
        assertThat(CausalContextCodec.read(new TableId(8), KEY, CONTEXT))
                .isEqualTo(new ParseResult.Invalid<>("the context belongs to another row"));
    }

    @Test
    void everyFlippedBitAndEveryCutIsRefused() {
        for (int i = 0; i < CONTEXT.length(); i++) {
            assertRefused(CONTEXT.slice(0, i));
            for (int bit = 0; bit < 8; bit++) {
                byte[] altered = CONTEXT.toArray();
                altered[i] ^= (byte) (1 << bit);
                assertRefused(Bytes.wrap(altered));
            }
        }
        assertRefused(CONTEXT.concat(KEY));
    }

    private static void assertRefused(Bytes context) {
        assertThat(CausalContextCodec.read(TABLE, KEY, context))
                .isInstanceOf(ParseResult.Invalid.class);
    }
}
