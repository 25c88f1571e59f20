package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.sql.error.Notice;
import io.capstan.sql.error.SqlException;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// A session has a shared plan for [#BY_KEY], and the schema changes through another node.
class SharedPlansTest extends SimulatedSqlCases {
    private static final String BY_KEY = "select v from t where id = ";

    private SqlConnection reader;
    private SqlConnection other;

    @BeforeEach
    void sharePlan() {
        other = connect(2);
        run(
                other,
                "create table t (id int primary key, v int)",
                "insert into t values (1, 10), (2, 20)");
        reader = connect(1);
        for (int i = 0; i < 4; i++) assertThat(run(reader, BY_KEY + 1)).containsExactly(10L);
    }

    @Test
    void aStatementReadsItsOwnRowOfTheTableThatHasTheNameNow() {
        assertThat(run(reader, BY_KEY + 2)).containsExactly(20L);
        run(
                other,
                "alter table t rename to old",
                "create table t (v bigint, id numeric primary key)",
                "insert into t values (30, 2)");
        assertThat(run(reader, BY_KEY + 2)).containsExactly(30L);
        assertThat(run(reader, BY_KEY + 1)).isEmpty();
    }

    @Test
    void anErrorPointsIntoTheClientsText() {
        for (int i = 0; i < 4; i++) run(reader, BY_KEY + "1 and v > 0");
        run(other, "alter table t alter v type text");
        String text = BY_KEY + "1000000 and v > 0";
        assertThatThrownBy(() -> run(reader, text))
                .isInstanceOfSatisfying(
                        SqlException.class,
                        error -> assertThat(error.position()).isEqualTo(text.indexOf('>') + 1));
    }

    @Test
    void everyRunGivesTheNoticesOfItsText() {
        List<Notice> notices = new ArrayList<>();
        reader.onNotice(notices::add);
        for (int run = 1; run <= 4; run++) {
            run(reader, "select v, ''::tsquery from t where id = 1");
            assertThat(notices).hasSize(run);
        }
    }

    @Test
    void aWriteMeetsAConstraintThatIsYoungerThanItsPlan() {
        for (int id = 3; id < 7; id++) run(reader, "insert into t values (" + id + ", 1)");
        run(other, "alter table t add check (v < 100)");
        assertThatThrownBy(() -> run(reader, "insert into t values (7, 100)"))
                .hasMessageContaining("check constraint");
        assertThat(run(other, "select count(*) from t")).isEqualTo(List.of(6L));
    }
}
