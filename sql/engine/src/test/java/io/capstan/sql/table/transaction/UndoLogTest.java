package io.capstan.sql.table.transaction;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class UndoLogTest {
    private final UndoLog log = new UndoLog();
    private final List<String> undone = new ArrayList<>();

    private long addOneOfEach() {
        long mark = log.newMark();
        log.addSessionEffect(() -> undone.add("session"));
        log.addLock(() -> undone.add("lock"));
        log.addChange(() -> undone.add("change"));
        return mark;
    }

    @Test
    void aRepeatedStatementKeepsItsLocksUntilASavepointReleasesThem() {
        long mark = addOneOfEach();
        log.undoAttempt(mark);
        assertThat(undone).containsExactly("change", "session");
        log.undoWithLocks(mark);
        assertThat(undone).containsExactly("change", "session", "lock");
    }

    @Test
    void aSavepointLeavesEarlierEntriesAndTheSessionAlone() {
        var _ = addOneOfEach();
        log.undoWithLocks(addOneOfEach());
        assertThat(undone).containsExactly("change", "lock");
    }

    @Test
    void effectsOnTheSessionAreForgottenOnceTheyAreKept() {
        long mark = addOneOfEach();
        while (!log.hasManySessionEffects()) log.addSessionEffect(() -> undone.add("session"));
        log.keepSessionEffects();
        log.undoAttempt(mark);
        assertThat(undone).containsExactly("change");
        assertThat(log.hasManySessionEffects()).isFalse();
    }
}
