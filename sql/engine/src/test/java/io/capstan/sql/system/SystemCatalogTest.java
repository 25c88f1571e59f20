package io.capstan.sql.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.api.PreparedStatement;
import io.capstan.sql.session.TestDatabase;
import org.junit.jupiter.api.Test;

/// The system tables follow the session's transaction and search path.
class SystemCatalogTest {
    private final TestDatabase database = new TestDatabase();

    @Test
    void everyColumnOfEverySystemTableCanBeRead() {
        database.execute("create table t (a serial primary key, b int references t check (b > 0))");
        database.execute("create view v as table t; comment on table t is 'x'");
        for (RelationInfo relation : SystemCatalog.RELATIONS) {
            assertThat(database.outcome("table " + relation.qualifiedName()))
                    .as(relation.name())
                    .startsWith("SELECT");
        }
    }

    @Test
    void everySystemTableHasItsOwnOid() {
        assertThat(SystemCatalog.RELATIONS).map(RelationInfo::oid).doesNotHaveDuplicates();
    }

    @Test
    void anUncommittedTableIsListedOnlyInItsOwnTransaction() {
        database.execute("begin; create table t (a int)");
        assertThat(database.rows("select tablename from pg_tables")).containsExactly("t");
        assertThat(database.connect().rows("select tablename from pg_tables")).isEmpty();
    }

    @Test
    void aPreparedQuerySeesTheTablesThatAnotherNodeCreatesLater() {
        PreparedStatement query =
                database.prepare("select to_regclass('t'), count(*) from pg_tables");
        assertThat(database.execute(query).lines()).containsExactly("NULL|0");
        database.connect().execute("create table t (a int)");
        assertThat(database.execute(query).lines()).containsExactly("t|1");
    }

    @Test
    void aHiddenTableIsNamedWithItsSchema() {
        database.execute(
                "create schema s; create table s.t (); create table t (); set search_path = s,"
                        + " public");
        assertThat(database.rows("select 's.t'::regclass, 'public.t'::regclass"))
                .containsExactly("t|public.t");
    }

    @Test
    void anUnknownNameFailsWithTheStateOfItsKind() {
        assertThat(database.outcome("select 'x'::regclass")).isEqualTo("42P01");
        assertThat(database.outcome("select 'x.y'::regclass")).isEqualTo("3F000");
        assertThat(database.outcome("select 'x y'::regclass")).isEqualTo("42602");
        assertThat(database.outcome("select 'x'::regrole")).isEqualTo("42704");
        assertThat(database.outcome("select 'abs'::regproc")).isEqualTo("42725");
    }
}
