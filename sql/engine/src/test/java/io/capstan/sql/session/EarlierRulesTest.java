package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.sql.layout.StorageKeys;
import io.capstan.sql.table.transaction.StoredSettings;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// What is created now gets PostgreSQL's rules, and what an upgrade has found keeps its own.
class EarlierRulesTest {
    private static final String FALSE_GRANT = Bytes.utf8("sql.attribute.").hex();
    private static final String NAMESAKES =
            """
            create function hashtextextended(text, bigint) returns bigint return 1;
            create function pg_size_pretty(numeric) returns text return 'mine';
            create domain xml as int; create table pg_stat_wal ()
            """;
    private static final String ARE_MEANT =
            """
            select hashtextextended('a', 0) = 1, pg_size_pretty(1.0) = 'mine', pg_typeof(null::xml)::oid <> 142,
              'xml'::regtype::oid <> 142, not exists (table pg_stat_wal), pg_table_is_visible('public.pg_stat_wal'::regclass)
            """;

    private final TestDatabase db = new TestDatabase();

    private void beforeUpgrade(String sql) {
        db.store().setClusterVersion(14);
        db.execute(sql);
        db.store().setClusterVersion(15);
    }

    @Test
    void aNewObjectHidesABuiltInOneOnlyThroughTheSearchPath() {
        beforeUpgrade("create table t ()");
        db.execute(NAMESAKES);
        assertThat(db.rows(ARE_MEANT)).containsExactly("f|f|f|f|f|f");
        db.execute("set search_path = public, pg_catalog");
        assertThat(db.rows(ARE_MEANT)).containsExactly("t|t|t|t|t|t");
    }

    @Test
    void anOldObjectKeepsItsPlaceForAsLongAsItsName() {
        beforeUpgrade(NAMESAKES + "; create function f(oid) returns int return 7");
        db.execute(
                "create or replace function hashtextextended(text, bigint) returns bigint return 1; alter table pg_stat_wal add n int");
        db.execute("alter database capstan set capstan.earlier_rules = off");
        assertThat(db.rows(ARE_MEANT)).containsExactly("t|t|t|t|t|t");
        db.execute("alter function f rename to lo_unlink");
        assertThat(db.outcome("select lo_unlink(1::oid)")).isEqualTo("42704");
    }

    @Test
    void anUpgradedDatabaseKeepsTheSettingWhenItIsEmptied() {
        beforeUpgrade("create table t ()");
        db.execute("drop table t");
        db.execute("create table t (); alter table t owner to nobody");
        assertThat(db.rows("show capstan.earlier_rules")).containsExactly("on");
        db.execute("alter database capstan reset capstan.earlier_rules");
        assertThat(db.outcome("alter table t owner to nobody")).isEqualTo("42704");
    }

    @Test
    void onlyASuperuserChangesTheSettingAndOnlyForTheCurrentDatabase() {
        assertThat(db.rows("show capstan.earlier_rules")).containsExactly("off");
        assertThat(db.outcome("set capstan.earlier_rules = on")).isEqualTo("0A000");
        assertThat(db.outcome("alter database postgres set capstan.earlier_rules = on"))
                .isEqualTo("0A000");
        db.execute("alter database capstan set capstan.earlier_rules = on");
        assertThat(db.connect().rows("show capstan.earlier_rules")).containsExactly("on");
        db.execute("create role ann; alter database capstan owner to ann; set role ann");
        assertThat(db.outcome("alter database capstan set capstan.earlier_rules = off"))
                .isEqualTo("42501");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "create function f() returns int security definer return 1; alter function f owner to ",
                "select lo_create(9); alter large object 9 owner to ",
                "create database other owner "
            })
    void anOwnerMustExist(String start) {
        assertThat(db.outcome(start + "nobody")).isEqualTo("42704");
        db.execute("set check_function_bodies = false");
        assertThat(db.outcome(start + "dumper")).isEqualTo("42704");
    }

    @Test
    void onlyTheMembersOfAnOldSuperuserAreSuperusers() {
        beforeUpgrade("create role founder superuser; create role bob in role founder");
        db.execute(
                "alter role founder superuser; create role boss superuser; create role ann in role boss; create role eve in role capstan, founder, bob");
        assertThat(db.rows("select rolname from pg_roles where rolsuper and oid <> 10"))
                .containsExactlyInAnyOrder("founder", "bob", "boss");
        assertThat(db.rows("set session authorization ann; set role boss; show is_superuser"))
                .containsExactly("on");
    }

    @Test
    void theRolesOfAnInsecureClusterLoseTheirFalseGrants() {
        String attributes = "select rolcreatedb, rolconnlimit from pg_roles where rolname = 'ann'";
        db.store().setClusterVersion(14);
        db.execute("create role ann createdb connection limit 3");
        db.refreshNode();
        assertThat(storedRoles()).contains(FALSE_GRANT);
        db.store().setClusterVersion(15);
        db.refreshNode();
        assertThat(storedRoles()).doesNotContain(FALSE_GRANT);
        assertThat(db.connect().rows(attributes)).containsExactly("t|3");
    }

    private String storedRoles() {
        Bytes key = StorageKeys.prefix(0).concat(Bytes.utf8("u"));
        return Objects.requireNonNull(
                        db.store().getNewestAtHand(new StoredSettings(null).keyspace(), key))
                .hex();
    }
}
