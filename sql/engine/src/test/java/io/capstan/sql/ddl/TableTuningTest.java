package io.capstan.sql.ddl;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.session.TestDatabase;
import org.junit.jupiter.api.Test;

/// Storage options and disabled triggers where they meet policies and other sessions. The
/// transcript `tools.txt` has what PostgreSQL can be asked too.
class TableTuningTest {
    private static final String OPTIONS = "select reloptions from pg_class where relname = 't'";
    private static final String FAMILY =
            "create table p (id int primary key); create table c (p int references p);";

    private final TestDatabase db = new TestDatabase();

    @Test
    void storageOptionsAndAPolicyCanShareAStatement() {
        db.execute("create table t (id int) with (autovacuum_enabled = off, replicas = 5)");
        db.execute("alter table t set (fillfactor = 70, replicas = 1)");
        assertThat(db.rows(OPTIONS))
                .containsExactly("{replicas=1,autovacuum_enabled=off,fillfactor=70}");
        assertThat(db.outcome("alter table t set (replicas = 3, fillfactor = 1)"))
                .isEqualTo("22023");
        assertThat(db.rows(OPTIONS).getFirst()).contains("replicas=1");
    }

    @Test
    void aPolicyIsNeitherResetNorMisspelledSilently() {
        db.execute("create table t (id int) with (replicas = 5)");
        assertThat(db.outcome("alter table t reset (replicas)")).isEqualTo("0A000");
        assertThat(db.error("alter table t set (replica = 3)")).hasMessageContaining("'replica'");
    }

    @Test
    void disabledTriggersHoldForEverySession() {
        db.execute(FAMILY + "alter table c disable trigger all");
        assertThat(db.connect().outcome("insert into c values (1)")).isEqualTo("INSERT 0 1");
    }

    @Test
    void anUncheckedWriteDoesNotCommitAfterTheTriggersWereEnabled() {
        db.execute(FAMILY + "alter table c disable trigger all");
        db.execute("begin; insert into c values (1)");
        db.connect().execute("alter table c enable trigger all");
        assertThat(db.outcome("commit")).isEqualTo("40001");
    }

    @Test
    void theOptionsOfADatabaseMustDescribeWhatItGets() {
        db.execute("create role ann");
        db.execute(
                "create database a with template = template0 encoding = 'UTF8'"
                        + " locale_provider = libc locale = 'C.UTF-8' owner = ann");
        assertThat(db.outcome("create database b locale = 'nowhere'")).isEqualTo("22023");
        assertThat(db.outcome("create database b locale_provider = icu")).isEqualTo("22023");
    }
}
