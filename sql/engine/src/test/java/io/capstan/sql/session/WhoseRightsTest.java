package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// No side path gives a role more than it may select today.
class WhoseRightsTest {
    private final SkippingClock clock = new SkippingClock();
    private final TestDatabase root = new TestDatabase(clock);
    private final TestDatabase ann = root.connect();

    @BeforeEach
    void createCards() {
        root.execute(
                """
                create role ann; create schema ann authorization ann;
                create table cards (id int primary key, name text, pin text);
                insert into cards values (1, 'a', 'secret'); grant all on cards to ann
                """);
        ann.execute("set role ann");
    }

    private String beginBefore(String change) {
        root.execute("select pg_sleep(0.003)");
        String then = root.rows("select now()").getFirst();
        root.execute("select pg_sleep(0.003);" + change);
        root.execute("select pg_sleep(0.003)");
        return "begin as of system time '" + then + "';";
    }

    @Test
    void aCascadeRunsAsTheOwnerOfTheChild() {
        ann.execute(
                """
                create table ran (who text); create table child (id int references cards on delete cascade);
                create function note() returns trigger language plpgsql as 'begin insert into ann.ran values (current_user); return old; end';
                create trigger note before delete on child for each row execute function note();
                insert into child values (1)
                """);
        root.execute("delete from cards");
        assertThat(ann.rows("table ran")).containsExactly("ann");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "insert into ann.log values (1)",
                "create temp table cards ()",
                "prepare p as select 1",
                "declare c cursor with hold for select 1",
                "listen a",
                "reset role"
            })
    void aRefreshLeavesNothingInItsSession(String action) {
        ann.execute(
                """
                create table log (n int);
                create function late() returns trigger language plpgsql as 'begin return null; end';
                create constraint trigger late after insert on log initially deferred for each row execute function late();
                create function run(text) returns int language plpgsql as 'begin execute $1; return 1; end'
                """);
        ann.execute("create materialized view m as select run('" + action + "') with no data");
        assertThat(root.outcome("refresh materialized view ann.m")).isEqualTo("42501");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "reindex table ann.t",
                "check table ann.t",
                "analyze ann.t",
                "vacuum full ann.t",
                "alter table ann.t alter m type text",
                "create index concurrently on ann.t (ann.f(m))"
            })
    void anIndexIsComputedAsItsOwnerAndKeepsTheSettings(String command) {
        ann.execute(
                """
                create function f(int) returns int immutable language plpgsql as $$ begin
                  assert current_user = 'ann'; perform set_config('search_path', 'ann', false); return 1; end $$;
                create table t as select 1 n, 2 m; create index on t (f(n))
                """);
        root.execute(command);
        assertThat(root.rows("show search_path")).doesNotContain("ann");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "create role temporary_admin login superuser role ann",
                "drop role staff",
                "alter role staff rename to crew",
                "alter role staff nosuperuser login connection limit 3",
                "revoke staff from bob; grant bob to staff"
            })
    void aFailedCommitLeavesTheRolesAsTheyWere(String change) {
        root.execute(
                "create role bob; create role staff superuser createdb admin bob; insert into cards values (2)");
        String roles =
                "select r::text from pg_roles r union all select m::text from pg_auth_members m order by 1";
        List<String> before = root.rows(roles);
        String skew =
                "begin isolation level serializable; update cards set name = (select max(name) || 'x' from cards) where id = ";
        root.execute(skew + "1; " + change);
        ann.execute(skew + "2; commit");
        assertThat(root.outcome("commit")).isEqualTo("40001");
        assertThat(root.rows(roles)).isEqualTo(before);
    }

    @Test
    void onlyItsOwnerReadsADeletedLargeObject() {
        root.execute("select lo_from_bytea(9, 'secret'); grant select on large object 9 to ann");
        String begin = beginBefore("revoke select on large object 9 from ann; select lo_unlink(9)");
        assertThat(ann.outcome(begin + "select lo_get(9)")).isEqualTo("42501");
        assertThat(root.rows(begin + "select length(lo_get(9))")).containsExactly("6");
    }

    @Test
    void anErrorShowsOnlyReadableColumns() {
        root.execute("revoke select on cards from ann; grant select (id, name) on cards to ann");
        ann.execute("create view v as select name from cards where name <> '' with check option");
        assertThat(ann.error("update v set name = ''").detail())
                .isEqualTo("Failing row contains (id, name) = (1, ).");
    }

    @Test
    void aDeferredErrorHidesItsKey() {
        root.execute(
                "insert into cards values (2, 'b', 'secret'); revoke select on cards from ann");
        root.execute("alter table cards add unique (name, pin) initially deferred");
        assertThat(ann.error("update cards set name = ''").detail()).isNull();
        assertThat(ann.error("begin; update cards set name = ''; commit").detail()).isNull();
    }

    @ParameterizedTest
    @ValueSource(strings = {"id in (table members)", "is_member(id)", "is_open()"})
    void aPolicyDecidesAsOfToday(String condition) {
        root.execute(
                """
                create table members as select 1 id; grant select on members to ann;
                create function is_member(int) returns bool language sql as 'select $1 in (table members)';
                create function is_open() returns bool return true;
                alter table cards enable row level security
                """);
        root.execute("create policy p on cards using (" + condition + ")");
        ann.execute("reset role; grant pg_read_all_history to ann; set role ann");
        String begin = beginBefore("update cards set pin = 'new'");
        assertThat(ann.rows(begin + "select pin from cards")).containsExactly("secret");
        ann.execute("rollback");
        beginBefore(
                "delete from members; create or replace function is_open() returns bool return false");
        assertThat(ann.rows(begin + "select pin from cards")).isEmpty();
    }

    @Test
    void thePastHasNoEarlierBodiesOrDroppedColumns() {
        root.execute(
                """
                create function pin() returns text security definer language sql as 'select pin from cards';
                create function mask(text) returns text return $1
                """);
        String begin =
                beginBefore(
                        """
                        create or replace function pin() returns text security definer return '*';
                        create or replace function mask(text) returns text return '*';
                        alter table cards drop pin
                        """);
        assertThat(ann.rows(begin + "select name, pin() from cards")).containsExactly("a|*");
        for (String sql :
                new String[] {
                    "table cards",
                    "select c from cards c",
                    "copy cards to stdout",
                    "select mask('')"
                }) {
            ann.execute("rollback");
            assertThat(ann.outcome(begin + sql)).as(sql).isEqualTo("42501");
        }
        assertThat(root.rows(begin + "select pin()")).containsExactly("secret");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "revoke select on cards from ann",
                "alter table cards enable row level security"
            })
    void anOpenSnapshotNoticesThatItHasLostARight(String change) {
        ann.execute("begin isolation level repeatable read; table cards");
        root.execute(change);
        clock.skip(300);
        assertThat(ann.outcome("table cards"))
                .isEqualTo(change.startsWith("revoke") ? "42501" : "40001");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "create group g password 'sesame'",
                "create /* a */ user u password $$sesame$$",
                "do $$ declare p text := 'sesame'; begin execute format('create role r password %L', p); end $$",
                "call enrol('sesame')",
                "set app.password = 'sesame'"
            })
    void aPasswordReachesNoStatisticsAndNoLog(String sql) {
        root.execute(
                "create procedure enrol(text) language sql as ''; set log_min_duration_statement = 0");
        root.execute(sql);
        assertThat(root.rows("select query from pg_stat_statements"))
                .isNotEmpty()
                .noneMatch(text -> text.contains("sesame"));
        assertThat(root.log()).isNotEmpty().noneMatch(text -> text.contains("sesame"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select md5('a')",
                "select 1 from cards where md5(pin) = ''",
                "select sum(id) from cards",
                "do $$ declare t text := md5('a'); begin end $$",
                "insert into hashes default values",
                "table hashed",
                "select hash('a')",
                "execute p"
            })
    void aBuiltInFunctionNeedsExecute(String call) {
        root.execute(
                "create table hashes (h text default md5(random()::text)); create view hashed as select md5('a'); grant all on hashes, hashed to ann; create function hash(text) returns text return md5($1); prepare p as select md5('a')");
        root.execute("set role ann;" + call);
        root.execute(
                "reset role; revoke execute on function md5(text), pg_catalog.sum(int) from public; set role ann");
        assertThat(root.outcome(call)).isEqualTo("42501");
        assertThat(
                        root.rows(
                                "select has_function_privilege('md5(text)', 'execute'), length(md5(''::bytea))"))
                .containsExactly("f|32");
        assertThat(root.outcome("grant execute on function md5(text) to ann")).isEqualTo("42501");
        root.execute(
                "reset role; grant execute on function md5(text), sum(int) to ann; set role ann");
        root.execute(call);
    }

    @Test
    void thePrivilegesOnABuiltInFunctionAreShownAndEndWithTheirRole() {
        root.execute(
                "create role bob; revoke all on function set_config from public; grant execute on function set_config to bob; table pg_shdepend; table pg_depend");
        assertThat(root.rows("select proacl from pg_proc where proname = 'set_config'"))
                .containsExactly("{capstan=X/capstan,bob=X/capstan}");
        assertThat(root.error("drop role bob").detail())
                .isEqualTo("privileges for function set_config");
        root.execute("drop owned by bob; drop role bob");
    }

    @Test
    void allFunctionsIncludeThoseOfAnExtension() {
        root.execute(
                "create extension hstore; revoke execute on all functions in schema public from public; set role ann");
        assertThat(root.outcome("select akeys('a=>1'::hstore)")).isEqualTo("42501");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "s on a, b from closed.t",
                "s on (closed.f(a)) from own",
                "closed.s on a, b from own"
            })
    void statisticsNeedTheRightsToTheirSchemas(String rest) {
        root.execute(
                "create schema closed; create table closed.t (a int, b int); alter table closed.t owner to ann; create function closed.f(int) returns int immutable return 1");
        ann.execute("create table own (a int, b int)");
        assertThat(ann.outcome("create statistics " + rest)).isEqualTo("42501");
    }

    @Test
    void aDumpFindsABuiltInAggregateThatHasPrivileges() {
        String dumped =
                "select aggkind from pg_proc p left join pg_aggregate on aggfnoid = p.oid where proname = 'sum' and proacl is not null";
        root.execute("revoke execute on function sum(int) from public");
        assertThat(root.rows(dumped)).containsExactly("n");
        root.execute("grant execute on function sum(int) to public");
        assertThat(root.rows(dumped)).isEmpty();
    }
}
