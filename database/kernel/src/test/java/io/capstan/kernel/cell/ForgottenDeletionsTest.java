package io.capstan.kernel.cell;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import org.junit.jupiter.api.Test;

class ForgottenDeletionsTest {
    private static final Bytes ELEMENT = Bytes.utf8("a");

    @Test
    void aHiddenValueDoesNotReachAReplicaThatHasForgottenItsDeletion() {
        Cells row = Cells.of(Cell.tombstone(1, ELEMENT, 5));
        assertThat(ForgottenDeletions.withHiddenDeleted(writtenAt(4), row, null))
                .isEqualTo(Cells.of(Cell.tombstone(1, ELEMENT, 4)));
        assertThat(ForgottenDeletions.withHiddenDeleted(writtenAt(6), row, null))
                .isEqualTo(writtenAt(6));
    }

    private static Cells writtenAt(long timestamp) {
        return Cells.of(new Cell(Cell.Kind.VALUE, 1, ELEMENT, ELEMENT, timestamp, 0, 0));
    }
}
