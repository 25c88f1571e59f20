package io.capstan.node.handshake;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.NodeEntry;
import io.capstan.core.id.NodeId;
import io.capstan.core.wire.MalformedDataException;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class HandshakeCodecTest {
    private static final ProcessIntroduction PROCESS =
            new ProcessIntroduction(
                    new NodeId(1),
                    "a:1",
                    StartStage.CLAIMING,
                    StartHistory.EMPTY.with(new StartHistory.Start(2, 3, 4)));

    private static Stream<HandshakeMessage> answers() {
        return Stream.of(
                        new HandshakeVerdict.Accepted(),
                        new HandshakeVerdict.NoObjection(),
                        new HandshakeVerdict.Undecided(),
                        new HandshakeVerdict.Duplicate(PROCESS),
                        new HandshakeVerdict.Outdated(PROCESS.asKnownProcess()),
                        new HandshakeVerdict.Removed(new NodeEntry(new NodeId(2), "n2", "b:1")))
                .map(HandshakeCodecTest::answer);
    }

    private static HandshakeMessage answer(HandshakeVerdict verdict) {
        return new HandshakeMessage.Answer(
                PROCESS, 5, 6, verdict, List.of(PROCESS.asKnownProcess()));
    }

    private static String hex(HandshakeMessage message) {
        return HexFormat.of().formatHex(HandshakeCodec.INSTANCE.encode(message).toArray());
    }

    @Test
    void theBytesNeverChange() {
        String sender = "000000000000000103613a31010102000000000000000304";
        String peers = "01000000000000000103613a3102000000000000000304";
        assertThat(hex(new HandshakeMessage.Question(PROCESS, 6)))
                .isEqualTo(sender + "010000000000000006");
        assertThat(hex(answer(new HandshakeVerdict.Accepted())))
                .isEqualTo(sender + "020000000000000005000000000000000601" + peers);
    }

    @Test
    void everyVerdictIsReadAsWrittenAndNoPartOfItIs() {
        assertThat(answers())
                .hasSameSizeAs(HandshakeVerdict.class.getPermittedSubclasses())
                .allSatisfy(answer -> {
                    Bytes bytes = HandshakeCodec.INSTANCE.encode(answer);
                    assertThat(HandshakeCodec.INSTANCE.decode(bytes)).isEqualTo(answer);
                    for (int length = 0; length < bytes.length(); length++) {
                        Bytes part = bytes.slice(0, length);
                        assertThatThrownBy(() -> HandshakeCodec.INSTANCE.decode(part))
                                .isInstanceOf(MalformedDataException.class);
                    }
                });
    }
}
