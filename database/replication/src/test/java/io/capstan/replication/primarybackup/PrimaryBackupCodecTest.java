package io.capstan.replication.primarybackup;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.ReplicaId;
import io.capstan.replication.log.LogMessage;
import io.capstan.replication.log.TermMessage;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// The bytes of the protocol's own messages and of the epoch row.
final class PrimaryBackupCodecTest {
    private static final EpochRow ROW =
            EpochRow.NONE
                    .withPrimary(
                            new ReplicaId(2),
                            5,
                            new TreeSet<>(List.of(new ReplicaId(1), new ReplicaId(2))))
                    .withEnds(new TreeMap<>(Collections.singletonMap(3L, 300L)));

    private static final List<TermMessage> SAMPLES =
            List.of(
                    new PrimaryBackupMessage.LogEndRequest(5),
                    new PrimaryBackupMessage.LogEndResponse(5, 300, 3, true),
                    new PrimaryBackupMessage.RowRequest(5),
                    new PrimaryBackupMessage.RowResponse(5, ROW.encode()),
                    new PrimaryBackupMessage.Diverged(5, 302),
                    new PrimaryBackupMessage.Leaving(5),
                    new LogMessage.AppendResponse(5, 302));

    @Test
    void messagesAndTheRowRoundTrip() {
        assertThat(EpochRow.decode(ROW.encode())).isEqualTo(ROW);
        for (TermMessage message : SAMPLES)
            assertThat(
                            PrimaryBackupCodec.INSTANCE.decode(
                                    PrimaryBackupCodec.INSTANCE.encode(message)))
                    .isEqualTo(message);
    }

    @Test
    void theBytesMatchTheGoldenFile() throws IOException {
        try (var file = getClass().getResourceAsStream("/golden/0.1/primary-backup.txt")) {
            assertThat(file).isNotNull();
            assertThat(
                            SAMPLES.stream()
                                    .map(message ->
                                            message.getClass().getSimpleName()
                                                    + " "
                                                    + PrimaryBackupCodec.INSTANCE
                                                            .encode(message)
                                                            .hex()))
                    .containsExactlyElementsOf(
                            new String(file.readAllBytes(), StandardCharsets.UTF_8)
                                    .lines()
                                    .toList());
        }
    }

    @Test
    void entriesBeyondTheEndOfTheirEpochAreLost() {
        assertThat(ROW.hasLost(3, 300)).isFalse();
        assertThat(ROW.hasLost(3, 301)).isTrue();
        assertThat(ROW.hasLost(4, 301)).isTrue();
        assertThat(ROW.hasLost(5, 301)).isFalse();
    }
}
