package io.capstan.node.link;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class ConnectionProgressTest {
    private final ConnectionProgress connection = new ConnectionProgress();

    private List<Integer> roundsOfReplacement(IntFunction<LinkReport.Arrivals> reports) {
        List<Integer> rounds = new ArrayList<>();
        connection.sent(1_000);
        for (int round = 1; round <= 30; round++) {
            connection.reported(reports.apply(round), false);
            connection.roundEnded();
            if (connection.isDueForReplacement()) rounds.add(round);
        }
        return rounds;
    }

    @Test
    void reportsWithoutProgressDoNotVouchForAConnection() {
        assertThat(roundsOfReplacement(_ -> new LinkReport.Arrivals(7, 100)))
                .containsExactly(13, 26);
    }

    @Test
    void aLargeFrameMayTakeAsLongAsItsBytesArrive() {
        assertThat(roundsOfReplacement(round -> new LinkReport.Arrivals(7, round))).isEmpty();
    }

    @Test
    void aLongQueueMayTakeAsLongAsItsFramesArrive() {
        assertThat(roundsOfReplacement(round -> new LinkReport.Arrivals(round, 0))).isEmpty();
    }

    @Test
    void aLateConfirmationDoesNotEndAStall() {
        var _ = roundsOfReplacement(_ -> new LinkReport.Arrivals(7, 0));
        connection.reported(new LinkReport.Arrivals(8, 0), true);
        assertThat(connection.isStalled()).isTrue();
        connection.reported(new LinkReport.Arrivals(9, 0), false);
        assertThat(connection.isStalled()).isFalse();
    }

    @Test
    void anIdleConnectionOwesNothing() {
        assertThat(roundsOfReplacement(_ -> new LinkReport.Arrivals(1_000, 0))).isEmpty();
    }

    @Test
    void aReportKeepsItsBytes() {
        var report =
                new LinkReport(
                        true,
                        false,
                        List.of(
                                new LinkReport.Arrivals(1, 2),
                                new LinkReport.Arrivals(3, 4),
                                new LinkReport.Arrivals(5, 6)),
                        List.of(new NodeId(7)),
                        new TreeMap<>(Map.of(new NodeId(8), 2)));
        Bytes body = report.toEnvelope().body();
        assertThat(HexFormat.of().formatHex(body.toArray()))
                .isEqualTo("0100010203040506" + "010000000000000007" + "01000000000000000802");
        assertThat(LinkReport.decode(body)).isEqualTo(report);
    }
}
