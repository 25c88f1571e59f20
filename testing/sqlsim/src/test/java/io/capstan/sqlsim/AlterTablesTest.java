package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// ALTER TABLES, which converts several tables in the order of their foreign keys.
final class AlterTablesTest extends AvailableCases {
    private static final String AVAILABLE = " set (replication = multi_primary, shards = 1)";

    @BeforeEach
    void createTables() {
        run(
                here,
                "create table a (id int primary key, n int)",
                "create table b (id int primary key, a int references a on delete cascade)",
                "create table c (id int primary key, b int references b on delete cascade)",
                "insert into a values (1, 0)",
                "insert into b values (2, 1)",
                "insert into c values (3, 2)");
    }

    private String availableTables() {
        return rows(
                here,
                "select relname from pg_class where reloptions::text like '%multi_primary%' order by 1");
    }

    @Test
    void aSchemaIsConvertedAndConvertedBack() {
        run(
                here,
                "alter tables in schema public" + AVAILABLE,
                "alter tables in schema public" + AVAILABLE);
        assertThat(availableTables()).isEqualTo("a b c");
        assertFails("23503", "insert into c values (4, 9)");

        run(here, "alter tables in schema public set (replication = raft)");
        assertThat(availableTables()).isEmpty();
        assertEverywhere("select * from a, b, c", "1|0|2|1|3|2");
    }

    @Test
    void tablesThatReferenceEachOtherAreConvertedTogether() {
        run(here, "alter table a add b int references b on delete cascade", "update a set b = 2");
        run(here, "alter tables a with (counters = 'n'), b, c" + AVAILABLE);
        pass(3);
        assertEverywhere("select * from a, b, c", "1|0|2|2|1|3|2");

        apart("update a set n = n + 1", "update a set n = n + 1");
        assertEverywhere("select n from a", "2");
        assertFails("0A000", "alter tables a, b, c set (replication = raft)");
        run(here, "delete from b");
        assertThat(rows(here, "select id from a union all select id from c")).isEmpty();
    }

    @Test
    void anObstacleInAnyTableChangesNone() {
        run(here, "create table z (line text)");
        assertFails("0A000", "alter tables in schema public" + AVAILABLE);
        assertFails("0A000", "alter tables a, c" + AVAILABLE);
        assertThat(availableTables()).isEmpty();
    }

    @Test
    void inABlockItTakesEffectWithTheCommit() {
        run(here, "begin", "alter tables a, b, c" + AVAILABLE, "rollback");
        assertThat(availableTables()).isEmpty();

        run(here, "begin", "alter tables a, b, c" + AVAILABLE, "commit");
        assertThat(availableTables()).isEqualTo("a b c");
        pass(1);
        assertEverywhere("select * from a, b, c", "1|0|2|1|3|2");
    }

    @Test
    void badStatementsChangeNothing() {
        assertFails("3F000", "alter tables in schema none_such" + AVAILABLE);
        assertFails("42P01", "alter tables c, none_such" + AVAILABLE);
        assertFails("42P07", "alter tables c, public.c" + AVAILABLE);
        assertFails("42703", "alter tables c, b with (counters = 'n')" + AVAILABLE);
        assertFails("22023", "alter tables c set (fillfactor = 50)");
        assertFails("25006", "begin read only", "alter tables c" + AVAILABLE);
        run(here, "create role ada", "alter table c owner to ada", "set role ada");
        assertFails("42501", "alter tables in schema public" + AVAILABLE);
        assertFails("42501", "begin", "alter tables in schema public" + AVAILABLE);
        assertThat(availableTables()).isEmpty();
    }
}
