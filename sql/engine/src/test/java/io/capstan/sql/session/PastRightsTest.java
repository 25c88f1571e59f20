package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// The past shows nothing that today's rules hide.
class PastRightsTest {
    private final TestDatabase db = new TestDatabase();

    @BeforeEach
    void createTable() {
        db.execute(
                "create role ann; create role staff; create schema s; grant usage on schema s to ann; create table s.t as select 'old' v");
    }

    private String time() {
        db.execute("select pg_sleep(0.003)");
        String now = db.rows("select now()").getFirst();
        db.execute("select pg_sleep(0.003)");
        return " as of system time '" + now + "'";
    }

    private String asAnn(String sql) {
        db.execute("set role ann");
        String outcome = db.outcome(sql);
        db.execute("rollback");
        db.execute("reset role");
        return outcome;
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    select | grant select on s.t to ann
                    select | grant select (v) on s.t to public
                    select | grant pg_read_all_data to ann
                    grant select on s.t to staff | grant staff to ann
                    grant select on s.t to staff; grant staff to ann; alter role ann noinherit | alter role ann inherit
                    grant select on s.t to ann; revoke usage on schema s from ann | grant usage on schema s to ann
                    grant select on s.t to ann; revoke connect on database capstan from public | grant connect on database capstan to ann
                    grant select on s.t to ann; alter table s.t enable row level security | alter table s.t disable row level security
                    grant select on s.t to ann; alter table s.t enable row level security | alter role ann bypassrls
                    grant select on s.t to ann | revoke select on s.t from ann; commit; grant select on s.t to ann
                    drop owned by ann; drop role ann; grant usage on schema s to public; grant select on s.t to public | create role ann
                    """)
    void thePastBeginsWithTheRight(String before, String gain) {
        db.execute(before);
        String earlier = time();
        db.execute(gain);
        String later = time();
        db.execute(
                "grant select on s.t to staff; grant insert on s.t to ann; alter role ann createdb");
        assertThat(asAnn("select v from s.t" + earlier)).isEqualTo("42501");
        assertThat(asAnn("begin" + earlier + "; table s.t")).isEqualTo("42501");
        assertThat(asAnn("select v from s.t" + later)).isEqualTo("SELECT 1");
        db.execute("grant pg_read_all_history to ann");
        assertThat(asAnn("select v from s.t" + earlier)).isEqualTo("SELECT 1");
    }

    @Test
    void aTableBringsNoPastFromAClosedSchema() {
        db.execute(
                "create schema closed; create table closed.u (); grant select on closed.u, s.t to ann");
        String then = time();
        db.execute("alter table closed.u set schema s; alter table s.t set schema public");
        assertThat(asAnn("select from closed.u" + then)).isEqualTo("42501");
        assertThat(asAnn("select from s.t" + then)).isEqualTo("SELECT 1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "create view r as table s.t",
                "create table r as table s.t; alter table r enable row level security; create policy p on r using (true)"
            })
    void viewsAndPoliciesHaveAPastOnlyUnderTheEarlierRules(String create) {
        db.execute(create + "; grant select on r to ann");
        String then = time();
        assertThat(asAnn("select v from r" + then)).isEqualTo("42501");
        db.execute("alter database capstan set capstan.earlier_rules = on");
        assertThat(asAnn("select v from r" + then)).isEqualTo("SELECT 1");
    }

    @Test
    void aSnapshotIsImportedOnlyWhileItsExporterIsOpenInThePresent() {
        db.execute("create view r as table s.t; grant select on r to ann");
        String then = time();
        TestDatabase exporter = db.connect();
        String use = importOf(exporter, "begin isolation level repeatable read");
        assertThat(asAnn(use)).isEqualTo("SELECT 1");
        exporter.execute("commit");
        assertThat(asAnn(use)).isEqualTo("22023");
        assertThat(asAnn(importOf(exporter, "begin" + then))).isEqualTo("22023");
        assertThat(db.rows(use)).containsExactly("old");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    select (v) on r | select v from r
                    select on above | select v from above
                    execute on function f | select f()
                    """)
    void aLaterGrantOnAViewOrDefinerOpensNoPast(String grant, String query) {
        db.execute(
                "create view r as table s.t; create view above as table r; create function f() returns text security definer language sql as 'table s.t'; revoke all on function f from public");
        String then = time();
        String begin = "begin isolation level repeatable read";
        String earlier = importOf(db.connect(), begin).replace("; table r", ";" + query);
        db.execute("grant " + grant + " to ann");
        assertThat(asAnn(earlier)).isEqualTo("42501");
        assertThat(asAnn(importOf(db.connect(), begin).replace("; table r", ";" + query)))
                .isEqualTo("SELECT 1");
        if (!query.contains("from")) return;
        db.execute("alter database capstan set capstan.earlier_rules = on");
        assertThat(asAnn(query + then)).isEqualTo("42501");
        assertThat(asAnn("begin" + then + ";" + query)).isEqualTo("42501");
        assertThat(asAnn(query + time())).isEqualTo("SELECT 1");
    }

    @Test
    void aParentOpensThePastOfAPartitionOnlyWhileItIsOne() {
        db.execute(
                "create table p (id int) partition by list (id); create table p1 partition of p for values in (1); create table p2 (id int); grant select on p to ann");
        String then = time();
        db.execute(
                "alter table p attach partition p2 for values in (2); grant select on p1, p2 to ann");
        assertThat(asAnn("select from p1" + then)).isEqualTo("SELECT 0");
        assertThat(asAnn("select from p2" + then)).isEqualTo("42501");
        db.execute("alter table p detach partition p1");
        assertThat(asAnn("select from p" + then)).isEqualTo("SELECT 0");
        db.execute("revoke all on p1 from ann");
        assertThat(asAnn("select from p" + then)).isEqualTo("42501");
    }

    @ParameterizedTest
    @CsvSource({"staff to ann, select on s.t to staff", "select on s.t to staff, staff to ann"})
    void aRenamedRoleHasTheSamePast(String first, String second) {
        db.execute(
                "revoke connect on database capstan from public; grant connect on database capstan to staff; grant "
                        + first);
        String earlier = time();
        db.execute("grant " + second);
        String later = time();
        db.execute("alter role staff rename to crew; alter role crew rename to team");
        db.execute("create role bob; grant select on s.t to bob");
        assertThat(asAnn("select from s.t" + earlier)).isEqualTo("42501");
        assertThat(asAnn("select from s.t" + later)).isEqualTo("SELECT 1");
    }

    private static String importOf(TestDatabase exporter, String begin) {
        return "begin isolation level repeatable read; set transaction snapshot '"
                + exporter.rows(begin + "; select pg_export_snapshot()").getFirst()
                + "'; table r";
    }
}
