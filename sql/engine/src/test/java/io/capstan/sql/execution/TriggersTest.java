package io.capstan.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.session.TestDatabase;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// What a comparison of one session with PostgreSQL cannot show.
final class TriggersTest {
    private final TestDatabase db = new TestDatabase(new FilesInMemory());
    private final TestDatabase otherNode = db.connect();

    @BeforeEach
    void createTables() {
        db.execute(
                """
                create table t (id int primary key, v text);
                create view v as select * from t;
                create table p (id int) partition by range (id);
                create table p1 partition of p default;
                create table parent (id int primary key);
                create table child (id int references parent on delete cascade);
                insert into parent values (1), (2);
                create table log (line text);
                create function note() returns trigger language plpgsql
                  as $$ begin insert into log values (tg_name); return new; end $$
                """);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    insert into t values ($1)            | after insert on t for each row
                    update t set v = 'x' where id = $1   | before update on t
                    insert into v values ($1)            | instead of insert on v for each row
                    insert into p values ($1)            | before insert on p1 for each row
                    insert into p values ($1)            | after insert on p
                    delete from parent where id = $1     | after delete on child
                    """)
    void aPreparedStatementOnAnotherNodeFiresANewTrigger(String sql, String event) {
        PreparedStatement statement = otherNode.prepare(sql);
        otherNode.execute(statement, 1L);

        db.execute("create trigger fired " + event + " execute function note()");
        otherNode.execute(statement, 2L);

        assertThat(db.rows("table log")).containsExactly("fired");
    }

    @Test
    void anotherNodeCallsTheReplacedFunction() {
        db.execute("create trigger fired after insert on t for each row execute function note()");
        otherNode.execute("insert into t values (1)");

        db.execute(
                "create or replace function note() returns trigger language plpgsql as $$ begin insert into log values ('new'); return new; end $$");
        otherNode.execute("insert into t values (2)");

        assertThat(db.rows("table log")).containsExactlyInAnyOrder("fired", "new");
    }

    @Test
    void anOpenWriterCannotCommitPastANewTrigger() {
        otherNode.execute("begin; insert into t values (1)");
        db.store().loseLocks();

        db.execute("create trigger fired after insert on t for each row execute function note()");

        assertThat(otherNode.outcome("commit")).isEqualTo("40001");
    }

    @Test
    void aLoadIntoANewTableFiresItsTriggers() {
        db.execute(
                """
                create trigger fired after insert on t for each row when (new.id % 1000 = 0) execute function note();
                begin; truncate t; insert into t select generate_series(1, 5000); commit
                """);

        assertThat(db.rows("select count(*) from log")).containsExactly("5");
    }

    @Test
    void copyCountsOnlyTheRowsThatTriggersKeep() {
        db.execute(
                """
                create function skip() returns trigger language plpgsql as $$ begin return null; end $$;
                create trigger skip before insert on t for each row when (new.id = 1) execute function skip();
                create trigger fired after insert on t execute function note()
                """);
        db.client().copyIn.add(Bytes.utf8("1\n2\n"));

        assertThat(db.outcome("copy t (id) from stdin")).isEqualTo("COPY 1");
        assertThat(db.rows("table log")).containsExactly("fired");
    }

    @Test
    void copyReachesAViewThroughItsTrigger() {
        db.execute(
                "create trigger fired instead of insert on v for each row execute function note()");
        db.client().copyIn.add(Bytes.utf8("1\n2\n"));

        assertThat(db.outcome("copy v (id) from stdin")).isEqualTo("COPY 2");
        assertThat(db.rows("table log")).containsExactly("fired", "fired");
    }

    @Test
    void eventsAndTransitionTablesOutgrowTheStatementsMemory() {
        db.execute(
                """
                create function total() returns trigger language plpgsql
                  as $$ begin insert into log select sum(length(v)) from added; return null; end $$;
                create trigger total after insert on t referencing new table added execute function total();
                create constraint trigger fired after insert on t initially deferred for each row execute function note();
                set capstan.statement_memory = '1MB';
                insert into t select n, repeat('x', 10000) from generate_series(1, 300) n
                """);

        assertThat(db.rows("select line, count(*) from log group by 1 order by 1"))
                .containsExactly("3000000|1", "fired|300");
    }
}
