package io.capstan.replication.paxos;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.log.Entry;
import java.util.List;
import org.junit.jupiter.api.Test;

final class RecoveredSlotsTest {
    private final RecoveredSlots slots = new RecoveredSlots();

    private static Entry value(long slot, long ballot, long stamp, String text) {
        return new Entry(slot, ballot, new HybridTime(stamp), Entry.Kind.COMMAND, Bytes.utf8(text));
    }

    private List<String> proposed() {
        return slots.proposals(4, 9, new HybridTime(70)).stream()
                .map(entry -> entry.body().utf8() + "@" + entry.stamp().value())
                .toList();
    }

    @Test
    void eachSlotGetsTheValueOfItsOwnHighestBallot() {
        slots.add(4, 1, List.of(value(5, 3, 50, "a")));
        slots.add(4, 1, List.of(value(5, 2, 40, "x"), value(6, 2, 60, "b")));
        assertThat(proposed()).containsExactly("a@50", "b@60");
    }

    @Test
    void aChosenValueCountsWhateverItsBallot() {
        slots.add(5, 1, List.of(value(5, 1, 50, "a")));
        slots.add(4, 3, List.of(value(6, 3, 60, "b")));
        assertThat(proposed()).containsExactly("a@50", "b@60");
    }

    @Test
    void theSlotsAfterAGapAreStampedAboveItsNoOp() {
        slots.add(4, 1, List.of(value(5, 1, 50, "a"), value(7, 1, 52, "b")));
        assertThat(proposed()).containsExactly("a@50", "@71", "b@72");
    }
}
