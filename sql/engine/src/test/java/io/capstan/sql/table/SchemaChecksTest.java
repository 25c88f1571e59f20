package io.capstan.sql.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.session.Environment;
import io.capstan.sql.session.TestDatabase;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// When the later writes of a block rely on the check of its first one.
class SchemaChecksTest {
    private static final class ManualClock implements Environment {
        private long micros = 1;

        @Override
        public long unixMicros() {
            return micros;
        }

        @Override
        public long randomLong() {
            return 1;
        }

        @Override
        public void sleep(long millis) {
            micros += millis * 1000;
        }
    }

    private final ManualClock clock = new ManualClock();
    private final TestDatabase app = new TestDatabase(clock);

    @BeforeEach
    void changeAUsualTableAfterTheFirstWrite() {
        app.execute("create table a (id int primary key); create table b (id int primary key)");
        app.execute("insert into b values (1)");
        app.execute("begin; insert into a values (1)");
        app.connect().execute("truncate b");
    }

    @Test
    void aPromptWriteLeavesTheCheckToTheCommit() {
        app.execute("insert into b values (2)");
        assertThat(app.outcome("commit")).isEqualTo("40001");
    }

    @Test
    void aLateWriteFollowsTheChange() {
        clock.sleep(1000);
        app.execute("insert into b values (2); commit");
        assertThat(app.rows("table b")).containsExactly("2");
    }
}
