package io.capstan.sql.ddl;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.session.TestDatabase;
import org.junit.jupiter.api.Test;

class DatabaseTemplateTest {
    private final TestDatabase admin = new TestDatabase();

    private TestDatabase template(String options) {
        admin.execute("create database seed " + options);
        return admin.connect("seed");
    }

    @Test
    void aCopyHasTheCommittedObjectsAndRowsAndGoesItsOwnWay() {
        TestDatabase seed = template("locale 'en_US.UTF-8'");
        seed.execute(
                "create table t (id serial primary key, name text unique, body text); create view v as select id, name from t order by name");
        seed.execute("create table h (id int primary key references t) with (partitioning = hash)");
        seed.execute(
                "insert into t (name, body) values ('B', repeat('x', 2000000)), ('a', ''); insert into h values (1); select lo_from_bytea(7, 'abc')");
        seed.execute("begin; delete from h");
        admin.execute("create database copy template seed");
        seed.execute("commit");
        TestDatabase copy = admin.connect("copy");
        copy.execute(
                "insert into t (name) values ('c'); insert into h values (3); create table u as table h; check database");
        assertThat(copy.rows("table v")).containsExactly("2|a", "1|B", "3|c");
        assertThat(
                        copy.rows(
                                "select length(body), length(lo_get(7)), (select count(*) from u) from t where id = 1"))
                .containsExactly("2000000|3|2");
        assertThat(seed.rows("select count(*), (select count(*) from h) from t"))
                .containsExactly("2|0");
        assertThat(admin.rows("select datcollate from pg_database where datname = 'copy'"))
                .containsExactly("en_US.UTF-8");
    }

    @Test
    void anEmptyTemplateGivesAnEmptyDatabase() {
        admin.execute("create database copy template postgres");
        assertThat(admin.connect("copy").rows("create table t as select 1; table t"))
                .containsExactly("1");
    }

    @Test
    void whatCannotBeCopiedLeavesNothingBehind() {
        TestDatabase seed = template("");
        assertThat(admin.outcome("create database copy template missing")).isEqualTo("3D000");
        assertThat(admin.outcome("create database copy template seed locale 'sv_SE'"))
                .isEqualTo("22023");
        seed.execute(
                "create table q (id int primary key) with (replication = quorum, conflict = lww)");
        var before = admin.store().keyspaces();
        assertThat(admin.outcome("create database copy template seed")).isEqualTo("0A000");
        assertThat(admin.store().keyspaces()).isEqualTo(before);
    }

    @Test
    void transactionNumbersGoOnGrowingInTheCopy() {
        TestDatabase seed = template("");
        for (int i = 0; i < 3; i++)
            seed.execute(
                    "create table t%1$d (n bigint); insert into t%1$d values (0); update t%1$d set n = txid_current()"
                            .formatted(i));
        admin.execute("create database copy template seed");
        admin.execute("drop database seed with (force)");
        assertThat(admin.connect("copy").rows("select txid_current() > n from t2"))
                .containsExactly("t");
    }
}
