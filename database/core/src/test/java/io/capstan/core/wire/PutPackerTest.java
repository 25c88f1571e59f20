package io.capstan.core.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.Command;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.PackedPuts;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.RequestLimits;
import io.capstan.core.request.RequestTag;
import io.capstan.core.time.HybridTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PutPackerTest {
    private static Command block(List<Mutation> writes) {
        var tag = new RequestTag(new RequestId(new ClientId(1), 1), 1, new HybridTime(9));
        return new Command.EvaluatedWrite(tag, writes);
    }

    private static List<Mutation> packed(int count, int keyBytes) {
        var packer = new PutPacker(0, 0);
        for (int i = 0; i < count; i++) {
            Bytes key = Bytes.ofLong(i).concat(Bytes.wrap(new byte[keyBytes - Long.BYTES]));
            assertThat(packer.add(key, Bytes.wrap(new byte[i % 200]))).isTrue();
        }
        return packer.finish();
    }

    private static Optional<ErrorCode> refusal(List<Mutation> writes) {
        return RequestLimits.refusal(block(writes)).map(Refusal::code);
    }

    @Test
    void packedPutsHaveTheBytesOfAPlainListAndAreReadPacked() {
        Command plain = block(new ArrayList<>(packed(300, 130)));
        Bytes encoded = CommandCodec.INSTANCE.encode(plain);
        assertThat(CommandCodec.INSTANCE.encode(block(packed(300, 130)))).isEqualTo(encoded);
        assertThat(CommandCodec.INSTANCE.decode(encoded)).isEqualTo(plain);
        assertThat(CommandCodec.INSTANCE.decode(encoded).writes()).isInstanceOf(PackedPuts.class);
        assertThatThrownBy(
                        () -> CommandCodec.INSTANCE.decode(encoded.slice(0, encoded.length() - 1)))
                .isInstanceOf(MalformedDataException.class);
    }

    @Test
    void aRepeatedKeyADeletionOrAContextLeavesTheListUnpacked() {
        Bytes later = Bytes.ofLong(9);
        for (Mutation last :
                List.of(
                        new Mutation.Put(Bytes.ofLong(2), later),
                        new Mutation.Delete(later),
                        new Mutation.Put(later, later, later))) {
            List<Mutation> writes = new ArrayList<>(packed(3, 8));
            writes.add(last);
            Command read =
                    CommandCodec.INSTANCE.decode(CommandCodec.INSTANCE.encode(block(writes)));
            assertThat(read.writes()).isEqualTo(writes).isNotInstanceOf(PackedPuts.class);
        }
    }

    @Test
    void onlyTheNumberOfPackedPutsHasAHigherLimit() {
        assertThat(refusal(packed(PackedPuts.MAX_PUTS, 8))).isEmpty();
        assertThat(refusal(packed(PackedPuts.MAX_PUTS + 1, 8))).contains(ErrorCode.TOO_MANY_PARTS);
        assertThat(refusal(new ArrayList<>(packed(Command.MAX_PARTS + 1, 8))))
                .contains(ErrorCode.TOO_MANY_PARTS);
        assertThat(refusal(packed(2, RequestLimits.MAX_KEY_BYTES + 1)))
                .contains(ErrorCode.KEY_TOO_LARGE);
        assertThat(refusal(packed(2_000, 4_000))).contains(ErrorCode.VALUE_TOO_LARGE);
    }
}
