package io.capstan.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.session.TestDatabase;
import org.junit.jupiter.api.Test;

class CursorSpillTest {
    private static final String ROWS =
            "select g, repeat('x', 1000) || g from generate_series(1, 3000) g";

    private final FilesInMemory files = new FilesInMemory();
    private final TestDatabase db = new TestDatabase(files);

    private String fetch(String direction) {
        return db.execute("fetch " + direction + " from c").rows().getFirst().getFirst();
    }

    @Test
    void aHeldCursorScrollsThroughMoreRowsThanItsMemoryHolds() {
        db.execute("set capstan.statement_memory = '500kB'");
        db.execute("declare c scroll cursor with hold for " + ROWS);
        assertThat(fetch("absolute 2000")).isEqualTo("2000");
        assertThat(fetch("first")).isEqualTo("1");
        assertThat(fetch("last")).isEqualTo("3000");
        assertThat(fetch("relative -1500")).isEqualTo("1500");
        db.execute("close c");
        assertThat(files.openFiles).isZero();
    }

    @Test
    void unreadRowsSpillWhenAnotherStatementRunsAndEndWithTheSession() {
        db.execute("set capstan.statement_memory = '500kB'; begin");
        db.execute("declare c no scroll cursor for " + ROWS + "; select 1");
        assertThat(fetch("absolute 2999")).isEqualTo("2999");
        assertThat(files.openFiles).isOne();
        db.session().close();
        assertThat(files.openFiles).isZero();
    }

    @Test
    void withoutTheWordScrollACursorTurnsBackOnlyNearItsBeginning() {
        db.execute("begin; declare c cursor for " + ROWS + "; move 100 in c");
        assertThat(fetch("prior")).isEqualTo("99");
        db.execute("move all in c");
        assertThat(db.outcome("fetch prior from c")).isEqualTo("55000");
    }
}
