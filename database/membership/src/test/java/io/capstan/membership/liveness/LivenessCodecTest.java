package io.capstan.membership.liveness;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.random.Randomness;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.kernel.actor.Liveness;
import io.capstan.membership.swim.MemberUpdate;
import io.capstan.membership.swim.SwimMessage;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class LivenessCodecTest {
    private final Randomness random = new Randomness(1);

    private LivenessMessage heartbeat() {
        return new LivenessMessage.Heartbeat(
                random.nextLong() >>> 1,
                random.below(300L),
                random.below(1L << 40),
                random.below(5_000L),
                random.nextBoolean());
    }

    private LivenessMessage probing() {
        List<MemberUpdate> news =
                LongStream.range(0, random.below(4))
                        .mapToObj(i ->
                                new MemberUpdate(
                                        new NodeId(random.nextLong()),
                                        random.pick(List.of(Liveness.values())),
                                        random.nextLong() >>> 2,
                                        new NodeId(i)))
                        .toList();
        long number = random.nextLong() >>> 1;
        return new LivenessMessage.SwimProbe(
                random.below(1L << 40),
                switch (random.below(4)) {
                    case 0 -> new SwimMessage.Ping(number, news);
                    case 1 -> new SwimMessage.PingRequest(number, new NodeId(7), news);
                    case 2 -> new SwimMessage.Ack(number, news);
                    default -> new SwimMessage.Nack(number, news);
                });
    }

    @Test
    void decodingGivesTheEncodedMessage() {
        for (int i = 0; i < 2_000; i++) {
            LivenessMessage message = i % 2 == 0 ? heartbeat() : probing();
            Bytes bytes = LivenessCodec.INSTANCE.encode(message);
            assertThat(LivenessCodec.INSTANCE.decode(bytes)).isEqualTo(message);
        }
    }

    @Test
    void theFormOfThisReleaseNeverChanges() {
        var heartbeat = new LivenessMessage.Heartbeat(1, 300, 70_000, 0, true);
        assertThat(LivenessCodec.INSTANCE.encode(heartbeat).hex()).isEqualTo("0101ac02f0a2040001");
        NodeId n2 = new NodeId(2);
        MemberUpdate claim = new MemberUpdate(n2, Liveness.SUSPECTED, 300, new NodeId(3));
        var request = new SwimMessage.PingRequest(5, n2, List.of(claim));
        assertThat(LivenessCodec.INSTANCE.encode(new LivenessMessage.SwimProbe(9, request)).hex())
                .isEqualTo(
                        "030905"
                                + "0000000000000002"
                                + "01"
                                + "0000000000000002"
                                + "01"
                                + "ac02"
                                + "0000000000000003");
    }

    @Test
    void otherBytesAreMalformedOrTheOnlyFormOfAValue() {
        for (int i = 0; i < 50_000; i++) {
            byte[] noise = new byte[random.below(10)];
            for (int at = 0; at < noise.length; at++) noise[at] = (byte) (random.below(3) - 1);
            Bytes bytes = Bytes.wrap(noise);
            try {
                var value = LivenessCodec.INSTANCE.decode(bytes);
                assertThat(LivenessCodec.INSTANCE.encode(value)).isEqualTo(bytes);
            } catch (MalformedDataException expected) {
                assertThat(expected.getMessage()).isNotEmpty();
            }
        }
    }

    @Test
    void anUnknownKindIsMalformed() {
        Bytes strange = Bytes.wrap(HexFormat.of().parseHex("0901010101"));
        assertThatThrownBy(() -> LivenessCodec.INSTANCE.decode(strange))
                .isInstanceOf(MalformedDataException.class)
                .hasMessageContaining("unknown kind of liveness message: 9");
    }
}
