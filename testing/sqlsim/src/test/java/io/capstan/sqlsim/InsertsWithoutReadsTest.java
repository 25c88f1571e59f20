package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.sqlsim.process.SqlConnection;
import org.junit.jupiter.api.Test;

/// The commit of a plain INSERT finds stored duplicates, but not those among its own writes.
class InsertsWithoutReadsTest extends SimulatedSqlCases {
    @Test
    void twoTriggersCannotInsertTheSameKey() {
        SqlConnection session = connect(1);
        run(
                session,
                "create table t (id int primary key, n int)",
                "create table log (n int primary key)",
                """
                create function note() returns trigger language plpgsql as $$ begin
                    insert into log values (case tg_when when 'BEFORE' then new.id else new.n end);
                    return new;
                end $$\
                """,
                "create trigger early before insert on t for each row execute function note()",
                "create trigger late after insert on t for each row execute function note()");
        // Only a trigger that has run before stays on the event loop.
        run(session, "insert into t values (1, 2)", "insert into t values (3, 4)");
        assertThatThrownBy(() -> run(session, "insert into t values (5, 5)"))
                .hasMessageContaining("log_pkey");
        assertThat(run(session, "select count(*) from log")).containsExactly(4L);
    }
}
