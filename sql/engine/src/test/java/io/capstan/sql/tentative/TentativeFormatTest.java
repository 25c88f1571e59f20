package io.capstan.sql.tentative;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.core.transaction.Isolation;
import io.capstan.sql.schema.WriteOperation;
import io.capstan.sql.tentative.TentativeTransaction.Answer;
import io.capstan.sql.tentative.TentativeTransaction.Assignment;
import io.capstan.sql.tentative.TentativeTransaction.Cell;
import io.capstan.sql.tentative.TentativeTransaction.ChangedRow;
import io.capstan.sql.tentative.TentativeTransaction.Draw;
import io.capstan.sql.tentative.TentativeTransaction.Request;
import io.capstan.sql.tentative.TentativeTransaction.Step;
import io.capstan.sql.type.UnreadValue;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Held transactions never expire, so their bytes must not change.
class TentativeFormatTest {
    private static final Bytes KEY = Bytes.utf8("k");

    private static final Step STEP =
            new Step(
                    new Request(
                            "q",
                            List.of(23, 25),
                            List.of(new UnreadValue(KEY, true), new UnreadValue(null, false))),
                    1,
                    List.of(new Draw(Draw.RANDOM, KEY)),
                    List.of(
                            new Assignment(
                                    KEY,
                                    new TreeMap<>(Map.of("c", 13L)),
                                    new TreeMap<>(Map.of("c", "1")),
                                    true)),
                    new TreeSet<>(List.of(2L)),
                    new Answer(true, false, "UPDATE 1", 3, 4, 5, "r"));

    private static final TentativeTransaction RECORD =
            new TentativeTransaction(
                    new RecordedUser("ann", 18),
                    new TreeMap<>(Map.of("s", "u")),
                    new TreeMap<>(Map.of("s", "v")),
                    Isolation.SNAPSHOT,
                    6,
                    7,
                    List.of(STEP),
                    List.of(
                            new ChangedRow(
                                    8,
                                    "t",
                                    WriteOperation.UPDATE,
                                    KEY,
                                    "id=1",
                                    List.of(
                                            new Cell(
                                                    14,
                                                    "c",
                                                    null,
                                                    "",
                                                    Cell.Kind.STAMP,
                                                    "f",
                                                    false)),
                                    List.of(KEY),
                                    List.of(KEY))),
                    new TreeSet<>(List.of(9L)),
                    new TreeSet<>(List.of(15L)),
                    new TreeSet<>(List.of(16L)));

    @Test
    void aHeldTransactionKeepsItsBytes() {
        var held =
                new HeldTransaction(
                        10,
                        "n1",
                        2,
                        11,
                        new Hold(Hold.Cause.KEY, "d", new TreeSet<>(List.of(12L)), List.of(17)),
                        RECORD);

        assertThat(held.encode().hex())
                .isEqualTo(
                        "01026e3102000000000000000b034b4559016401000000000000000c01000000"
                                + "110103616e6e00000000000000120101730175010173017608534e415053484f"
                                + "5400000000000000060000000000000007010171020000001700000019020101"
                                + "6b010000000000000000000101ffffffff016b01016b01016300000000000000"
                                + "0d0101630131010100000000000000020100085550444154452031000000000000"
                                + "000300000004000000000000000501720100000008017406555044415445016b"
                                + "0469643d31010000000e0163000100055354414d5001660001016b01016b0100000000"
                                + "0000000901000000000000000f010000000000000010");
        assertThat(HeldTransaction.decode(10, held.encode())).isEqualTo(held);
    }

    @Test
    void theHeadOfAJournalAndThePositionOfItsReplayKeepTheirBytes() {
        var head = new JournalHead(JournalHead.State.SEALED, 1, new HybridTime(2), 3, 4);
        var position = new ReplayPosition(5, 6, true);

        assertThat(head.encode().concat(position.encode()).hex())
                .isEqualTo(
                        "01065345414c454400000000000000010000000000000002000000000000000300000000"
                                + "000000040000000000000005000000000000000601");
        assertThat(JournalHead.decode(head.encode())).isEqualTo(head);
        assertThat(ReplayPosition.decode(position.encode())).isEqualTo(position);
    }
}
