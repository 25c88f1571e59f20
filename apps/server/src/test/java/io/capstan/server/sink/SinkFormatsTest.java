package io.capstan.server.sink;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.net.job.JobCall;
import io.capstan.client.net.job.StandingJobs;
import io.capstan.core.Bytes;
import io.capstan.core.catalog.JobNote;
import io.capstan.core.catalog.StandingJob;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.Codec;
import io.capstan.sqlstore.sink.SinkDefinition;
import io.capstan.sqlstore.sink.SinkProgress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// The bytes that a sink stores and sends, which every later release must read.
class SinkFormatsTest {
    private static <T> String hex(Codec<T> codec, T value) {
        assertThat(codec.decode(codec.encode(value))).isEqualTo(value);
        return codec.encode(value).hex();
    }

    @Test
    void eachFormatKeepsItsBytes() {
        var time = new HybridTime(9);
        var hold = new StandingJob.Hold(time, Duration.ofHours(1), List.of("t*"));
        var job =
                new StandingJob(
                        "sink",
                        "s",
                        1,
                        "ann",
                        Bytes.utf8("d"),
                        Bytes.utf8("x"),
                        2,
                        new StandingJob.Checkpoint(Bytes.utf8("c"), time.next(), hold),
                        JobNote.of("p"),
                        new StandingJob.Growth(time, 3, 4, true));
        assertThat(
                        List.of(
                                hex(
                                        StandingJobs.Status.CODEC,
                                        new StandingJobs.Status(job, 5, true, "n1")),
                                hex(
                                        JobCall.CODEC,
                                        new JobCall(
                                                JobCall.Action.ALTER,
                                                "sink",
                                                "s",
                                                1,
                                                Bytes.utf8("d"),
                                                Bytes.utf8("x"))),
                                hex(
                                        SinkDefinition.CODEC,
                                        new SinkDefinition(
                                                "to",
                                                "db",
                                                new TreeMap<>(Map.of("t", 1L)),
                                                "s",
                                                true,
                                                Duration.ofSeconds(2),
                                                Duration.ofHours(1),
                                                false)),
                                hex(
                                        SinkProgress.CODEC,
                                        new SinkProgress(
                                                "db",
                                                "n1",
                                                7,
                                                List.of(
                                                        new SinkProgress.Position(
                                                                "t",
                                                                1,
                                                                SinkProgress.Stage.STOPPED,
                                                                6,
                                                                time,
                                                                "why")))),
                                hex(
                                        SinkConnection.CODEC,
                                        new SinkConnection(
                                                "kafkas://k:1", "PLAIN", "u", "p", "a", "c", "k"))))
                .containsExactly(
                        "47010473696e6b0173000000000000000103616e6e0164017800000000000000020163000000000000000a000000000000000980dddb010102742a01700000000000000009030401000000000000000501026e31",
                        "05414c5445520473696e6b0173000000000000000101640178",
                        "0102746f02646201017401017301d00f80dddb0100",
                        "01026462026e3107010174010300000006000000000000000903776879",
                        "010c6b61666b61733a2f2f6b3a3105504c41494e0175017001610163016b");
    }
}
