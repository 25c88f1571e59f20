package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sqlsim.process.SqlConnection;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Which tentative transactions are applied, and which are held. In each case the minority's
/// statements come first, and then the majority's.
@Tag("slow")
class ReplayRulesTest extends TentativeCases {
    private static final String ROWS =
            "select name, n, coalesce(note, '-'), seen from t order by name";

    @ParameterizedTest
    @CsvSource(
            delimiter = '/',
            quoteCharacter = '"',
            textBlock =
                    """
                    update t set n = n + 1 / update t set n = n + 5 / a|16|-|0 b|16|-|0
                    update t set n = (select coalesce(round(avg(id) * 2), 0) from t limit 1) where id = 1 / delete from t where id = 2 / a|2|-|0
                    update t set n = (select count(*) from t) where id = 1 / delete from t where id = 2 / a|1|-|0
                    update t set name = 'a', n = 10, note = 'x', seen = 0 where id = 1 / update t set n = 3 / a|3|x|0 b|3|-|0
                    update t set note = case when id = 1 then 'x' else note end / update t set note = 'y' where id = 2 / a|10|x|0 b|10|y|0
                    update t set n = (select count(*) * 5 from t) where id = 1 / delete from t where id = 2 / a|5|-|0
                    update t set (n, seen) = (select count(*), 0 from t), note = 'x' / update t set n = 2 / a|2|x|0 b|2|x|0
                    update t set n = case when id = 1 then coalesce(n, 0) + 1 else n end / update t set n = 3 / a|4|-|0 b|3|-|0
                    begin; savepoint s; update t set n = 0; rollback to s; update t set note = 'x'; commit / update t set n = 3 / a|3|x|0 b|3|x|0
                    update t set n = case when n > 5 then n * 2 else n + 1 end / update t set n = n + 1 / a|22|-|0 b|22|-|0
                    update t set n = case when n > 5 then n + 1 else 1 + n end / update t set n = 3 / a|4|-|0 b|4|-|0
                    update t set n = n + (seen + 1) * 2 / update t set seen = 1 / a|14|-|1 b|14|-|1
                    update t set n = n + 1 + floor(random()) / update t set n = 3 / a|4|-|0 b|4|-|0
                    update t set seen = 5 / update t set seen = id * 4 / a|10|-|5 b|10|-|8
                    insert into t values (default, 'c', 1, null, 0) / insert into t values (default, 'd', 2, null, 0) / a|10|-|0 b|10|-|0 c|1|-|0 d|2|-|0
                    begin; select id, n from t; update t set note = 'x'; commit / update t set n = 3 / a|3|x|0 b|3|x|0
                    begin; update t set n = n - 8 where id = 1; select * from t where id = 2; commit / update t set n = n + 1 / a|3|-|0 b|11|-|0
                    begin; select id, n from t where n = 10 and id > 1; delete from t where id = 1; commit / insert into t values (3, 'c', 10, null, 0) / b|10|-|0 c|10|-|0
                    begin; savepoint s; update t set n = 0; rollback to s; delete from t where id = 2; commit / update t set seen = 1 where id = 1 / a|10|-|1
                    """)
    void aTransactionWhoseClientWouldNoticeNothingIsApplied(
            String minority, String majority, String rows) {
        apart(minority, majority);

        assertThat(held()).isEmpty();
        assertEverywhere(ROWS, rows);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '/',
            quoteCharacter = '"',
            textBlock =
                    """
                    insert into t (name) values ('c') / insert into t (name) values ('c') / error
                    update t set note = 'x' / alter table t drop column note / error
                    update t set n = (select case when count(*) > 1 then 0 else 5 end from t) where id = 1 / delete from t where id = 2 / conflict
                    update t set n = (select least(count(*), 5) from t) where id = 1 / update t set n = 77 / conflict
                    update t set n = coalesce((select count(*) from t having count(*) > 1), 0) where id = 1 / delete from t where id = 2 / conflict
                    update t set n = (select min(id) from t) / update t set n = 77 / conflict
                    update t set (seen, n) = (select count(*), 0 from t) / update t set n = 77 / conflict
                    update t set name = 'a', n = 10, note = 'x' where id = 1 / update t set n = 3 / conflict
                    update t set n = n + 30, note = null / update t set n = 0, note = 'paid' / conflict
                    begin; insert into t (name) values ('c'); update t set n = 10 where id = 1; commit / update t set n = 3 / conflict
                    update t set n = n - 8 where n >= 8 / update t set n = 5 where id = 1 / answer
                    update t set n = n + 1 where id = 1 returning n / update t set n = n + 1 / answer
                    update t set n = 9 where id = 1 / update t set n = 9 where id = 1 / conflict
                    update t set (n, note) = (select 90, null::text) / update t set n = 50 / conflict
                    update t set n = n - 5, note = case when n = 5 then 'sold out' end / update t set n = n - 5 / conflict
                    update t set n = case when n = 10 then 1 else n end / update t set n = 2 / conflict
                    update t set n = case when n >= 8 then n - 8 else n - 40 end / update t set n = 2 / conflict
                    update t set n = n - case when n >= 8 then 8 else 0 end / update t set n = 2 / conflict
                    merge into t using (values (1)) s (id) on t.id = s.id when matched and n = 10 then update set n = (select count(*) from t) when matched then update set n = (select sum(n) from t) / update t set n = 5 / conflict
                    update t set n = n - least(n, 8) / update t set n = 2 / conflict
                    update t set n = n - least(n, 8 + floor(random())) / update t set n = 2 / conflict
                    update t set n = case when n = 10 then (select count(*) from t) else (select max(id) + 1 from t) end / update t set n = 5 / conflict
                    merge into t using (values (1)) s (id) on t.id = s.id when matched and n > 0 then update set n = n - 1 when matched then update set n = n + 9 / update t set n = 0 / conflict
                    update t set n = (select id from t where name = 'b') where id = 1 / update t set n = 3 / conflict
                    merge into t using (values (1)) s (id) on t.id = s.id when matched and n > 0 then update set n = n - 1 when matched then update set seen = seen + 1 / update t set n = 0 / conflict
                    begin; update t set note = 'x' where name = 'a'; update t set note = 'y' where name = 'b'; commit / update t set note = 'z', name = case id when 1 then 'c' else 'a' end; update t set name = 'b' where id = 1 / conflict
                    insert into t (name, n) select 'c', n from t where id = 1 / update t set n = 99 / rows
                    delete from t where id = 1 / update t set note = 'keep this' / rows
                    update t set note = 'x' where n = 10 / update t set id = 7 where id = 1 / rows
                    update t set note = 'x' / alter table t alter n type bigint using n + 1 / rows
                    begin; select id, n from t for update; update t set note = 'x'; commit / update t set n = 3 / answer
                    begin isolation level repeatable read; select id, n from t; update t set note = 'x'; commit / update t set n = 3 / answer
                    begin; select id, n from t where n = 3; update t set note = 'x'; commit / update t set n = 3 / answer
                    begin; select count(*) from t; update t set note = 'x' where id = 1; commit / delete from t where id = 2 / answer
                    begin; select name from t where id > 1; update t set note = 'x' where id = 1; commit / insert into t (name) values ('c') / answer
                    delete from t where id = 1 / update t set seen = 1 / rows
                    begin; update t set n = n - 8 where id = 1; select * from t where id = 1; commit / update t set n = n - 8 / answer
                    begin; update t set n = n + -8 where id = 1; select name, n from t; commit / update t set n = n - 8 / answer
                    """)
    void aTransactionWhoseClientMightHaveActedOtherwiseIsHeldWhole(
            String minority, String majority, String cause) {
        cut();
        run(here, minority.split("; "));
        run(there, majority.split("; "));
        String ofMajority = rows(there, "select t::text from t order by 1");
        heal();

        assertThat(held()).isEqualTo(cause);
        assertEverywhere("select t::text from t order by 1", ofMajority);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select * from locked(1)",
                "select from t where id = 1 for update; select * from t where id = 1",
                "select from t where id = 2 for share; select id, n from t",
                "select id from locked(2); select id, n from t"
            })
    void everyAnswerCountsOnceTheTransactionHasALock(String check) {
        run(
                here,
                "create function locked(i int) returns t language sql as 'select * from t where id = i for update'");
        String withdraw = "update t set n = n - 8 where id = 1";
        apart("begin; " + check + "; " + withdraw + "; commit", withdraw);

        assertThat(held()).isEqualTo("answer");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '/',
            textBlock =
                    """
                    select name from t order by n, id / answer
                    select name from ranking / answer
                    select * from ranked() / answer
                    select unnest(array_agg(name order by n, id)) from t / answer
                    select name from t where n >= 0 / ''
                    """)
    void theOrderOfRowsCountsIfTheQueryGivesThemOne(String query, String causes) {
        run(
                here,
                "create index on t (n) include (name)",
                "create view ranking as select name from t order by n, id",
                "create function ranked() returns setof text language plpgsql as $$ begin return query table ranking; end $$");
        apart(
                "begin isolation level serializable; "
                        + query
                        + "; insert into t (name) values ('c'); commit",
                "update t set n = 0 where id = 2");

        assertThat(held()).isEqualTo(causes);
    }

    @Test
    void aRowThatRefersToAHeldOneIsHeldBehindIt() {
        run(here, "create table reactions (target int)");
        apart(
                "insert into t (name) values ('c'); insert into reactions values (144000)",
                "insert into t (name) values ('c')");

        assertEverywhere("select cause, behind[1] from capstan_tentative where id = 2", "key|1");
    }

    @Test
    void aRowOfTheMajorityDoesNotStandInForAHeldOneWithItsKey() {
        run(
                here,
                "create table users (name text primary key, email text unique, pw text, credit int)",
                "create table keys (name text references users, email text references users (email))");
        apart(
                "insert into users values ('sam', 's@x', '-', 0); update users set pw = 'side'"
                        + "; update users set credit = credit + 50; insert into keys values ('sam', null)"
                        + "; insert into keys values (null, 's@x')"
                        + "; begin; select name from users for share; update t set n = 0; commit"
                        + "; insert into users values ('ann', 'a@x', '-', 0); delete from users where name = 'ann'",
                "insert into users values ('sam', 's@x', '-', 0), ('ann', 'a@x', '-', 0)");

        assertEverywhere(
                "select cause, behind[1] from capstan_tentative where behind <> '{}' order by id",
                "key|1 key|1 key|1 key|1 key|1 key|7");
        assertEverywhere("select name, pw, credit from users order by 1", "ann|-|0 sam|-|0");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '/',
            quoteCharacter = '"',
            textBlock =
                    """
                    begin; select name from t where name = 'c'; insert into keys values ('c'); commit / error key
                    begin; select n from t where n = 7; insert into keys values ('c'); commit / error key
                    insert into keys select name from t where name = 'c' / error key
                    begin; select name from t where n = 8; insert into keys values ('c'); commit / error
                    update keys set n = (select count(*) from t) / error
                    """)
    void aRowOfTheMajorityDoesNotAnswerForAHeldOneWithItsKey(String later, String causes) {
        run(here, "create table keys (name text, n int)", "insert into keys values ('a', 0)");
        String insert = "insert into t (name, n) values ('c', 7)";
        apart(insert + "; " + later, insert);

        assertThat(held()).isEqualTo(causes);
        assertEverywhere(
                "select count(*) from capstan_tentative where id = 2 and behind <> '{1}'", "0");
    }

    @Test
    void aQueryMayPassOverAHeldRowWhoseKeysAreFree() {
        apart(
                "begin; insert into t (name, n) values ('c', 7); update t set note = 'x' where id = 1; commit"
                        + "; begin; select name from t where n = 10; update t set n = 0 where id = 2; commit",
                "update t set note = 'x' where id = 1");

        assertThat(held()).isEqualTo("conflict");
    }

    @Test
    void aKeyThatAHeldTransactionChangedOrDeletedHoldsItsLaterUsers() {
        run(here, "create table keys (name text references t (name))");
        apart(
                "update t set name = 'c' where id = 1; insert into keys values ('c')"
                        + "; delete from t where id = 2; insert into t values (2, 'b', 0); update t set n = n + 1 where id = 2",
                "insert into t (name) values ('c'); update t set note = 'keep' where id = 2");

        assertThat(held()).isEqualTo("error key rows key key");
    }

    private void beforeUpdate(String body) {
        run(
                here,
                "create function edit() returns trigger language plpgsql as $$ begin "
                        + body
                        + "; return new; end $$",
                "create trigger edit before update of name on t for each row execute function edit()");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"new.note := 'draft'", "new.n := 1", "new.note := (select max(n) from t)"})
    void theValuesOfATriggerAreJudgedToo(String body) {
        beforeUpdate(body);
        apart(
                "update t set name = 'c' where id = 1",
                body.contains("draft") ? "update t set note = 'blocked'" : "update t set n = 20");

        assertThat(held()).isEqualTo("conflict");
    }

    @Test
    void aTriggerKeepsCountingAndStamping() {
        beforeUpdate("new.n := old.n + 1; new.seen := 5");
        apart("update t set name = name || '2'", "update t set n = 20, seen = id * 4");

        assertEverywhere(ROWS, "a2|21|-|5 b2|21|-|8");
    }

    @Test
    void aReferenceIsNeverACounter() {
        run(here, "create table tasks (owner int references t)", "insert into tasks values (null)");
        apart("update tasks set owner = (select count(*) from t)", "update tasks set owner = 1");

        assertThat(held()).isEqualTo("conflict");
    }

    @Test
    void aDeletionNoticesAChangeOfARenamedOrEmptyColumn() {
        run(
                here,
                "create table words (id int primary key, v tsvector)",
                "insert into words values (1, ''), (2, 'a')");
        apart(
                "delete from t where id = 1; delete from words where id = 1; delete from words where id = 2",
                "alter table t rename note to remark; update t set remark = 'keep'"
                        + "; update words set v = case id when 1 then 'keep' else '' end::tsvector");

        assertThat(held()).isEqualTo("rows rows rows");
    }

    @ParameterizedTest
    @CsvSource({"done, conflict", "other, conflict answer"})
    void aQueryRestsOnAHeldUpdateUnlessTheRowHasItsValues(String ofMajority, String causes) {
        apart(
                "update t set note = 'done' where id = 1"
                        + "; begin; select n, note from t where id = 1; insert into t (name) values ('c'); commit",
                "update t set n = 3, note = '" + ofMajority + "'");

        assertThat(held()).isEqualTo(causes);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '/',
            quoteCharacter = '`',
            textBlock =
                    """
                    '{"order": 144000}' / error key
                    array[7, 144000] / error key
                    repeat('x', 500) || ' 144000' / error key
                    '12:00:01.144000 a144000 144000.5' / error
                    """)
    void aHeldKeyIsFoundInsideAValue(String value, String causes) {
        String insert = "insert into t (name) values ('c')";
        apart(insert + "; update t set note = (" + value + ")::text where id = 1", insert);

        assertThat(held()).isEqualTo(causes);
    }

    @Test
    void aTransactionDependsOnAHeldRowOfADirectoryTable() {
        run(
                here,
                "create table users (tenant int, name text, n int, primary key (tenant, name)) with (partitioning = 'directory')",
                "insert into users values (1, 'ann', 0)");
        String join = "insert into users values (1, 'sam', 0)";
        String count = "update users set n = n + 1 where tenant = 1 and name = 'ann'";
        String promote =
                "begin; select name from users where tenant = 1 and name = 'sam'; update t set note = 'sam'; commit";
        apart(String.join("; ", "begin", join, count, "commit", promote, count), join);

        assertThat(held()).isEqualTo("error key");
    }

    @Test
    void aRewriteOfTheTableIsNamedAsTheCause() {
        apart("update t set note = 'x'", "alter table t alter n type numeric");

        assertThat(rows(there, "select detail from capstan_tentative")).contains("rewritten");
    }

    @Test
    void ifNobodyElseWroteTheRowsEqualThoseOfTheSide() {
        run(
                here,
                "create table log (at timestamptz default clock_timestamp(), day timestamptz default now(),"
                        + " dice float8 default random(), key uuid default gen_random_uuid(), parent int references t on delete cascade)",
                "create function note() returns trigger language plpgsql as $$ begin insert into log (parent) values (new.id); return null; end $$",
                "create constraint trigger noted after insert or update on t deferrable initially deferred for each row execute function note()");
        String all = "select t::text from t union all select log::text from log order by 1";
        cut();
        run(
                here,
                "insert into t (name) select 'n' || generate_series(1, 300)",
                "insert into t (name, n) values ('a', 1) on conflict (name) do update set n = t.n + excluded.n",
                "update t set note = repeat(md5(random()::text), 9000) where id = 2",
                "delete from t where name like 'n1%'",
                "with made as (insert into t (name) values ('c') returning id) insert into log (parent) select id from made");
        String ofSide = rows(here, all);
        heal();

        assertThat(held()).isEmpty();
        assertEverywhere(all, ofSide);
    }

    @Test
    void theReplayHasThePresentRightsOfItsUser() {
        run(here, "create role joe", "grant update on t to joe");
        apart("set role joe; update t set note = 'x'; reset role", "revoke update on t from joe");

        assertThat(rows(there, "select detail from capstan_tentative"))
                .contains("permission denied");
    }

    @ParameterizedTest
    @ValueSource(strings = {"drop role joe", "drop role joe; create role joe login superuser"})
    void nobodyElseReplaysForAUserThatIsGone(String change) {
        run(here, "create role joe login", "grant update on t to public");
        logIn("joe");
        apart("update t set note = 'x'", change);

        assertThat(rows(there, "select detail from capstan_tentative"))
                .contains("has since been dropped");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '/',
            textBlock =
                    """
                    loader / select 1 / select 1 / loader replica
                    loader / select 1 / alter role loader reset all / -
                    capstan / set session_replication_role = replica; set role app / select 1 / app replica
                    capstan / set session authorization app / select 1 / app origin
                    admin / set session authorization loader; set role app / select 1 / app origin
                    admin / set session authorization app / alter role admin nosuperuser / -
                    """)
    void theSettingsOfASessionReturnWhileItsUserHasTheRightToThem(
            String user, String settings, String majority, String note) {
        run(
                here,
                "create role app",
                "create role loader login in role app",
                "create role admin login superuser",
                "alter role loader set session_replication_role = replica",
                "grant all on t to public");
        logIn(user);
        apart(
                settings
                        + "; update t set note = current_user || ' ' || current_setting('session_replication_role')",
                majority);

        assertThat(rows(there, "select distinct coalesce(note, '-') from t")).isEqualTo(note);
    }

    @Test
    void eachSessionKeepsItsCurrentValues() {
        run(here, "create table lines (parent int references t, what text)");
        SqlConnection bob =
                on(
                        here.process(),
                        () -> new SqlConnection(here.process(), "capstan", 9, false, _ -> {}));
        cut();
        run(here, "insert into t (name) values ('ann')");
        run(bob, "insert into t (name) values ('bob')");
        run(here, "insert into lines values (currval('t_id_seq'), 'of ann')");
        run(bob, "insert into lines values (lastval(), 'of bob')");
        heal();

        assertEverywhere(
                "select name, what from lines join t on id = parent order by 1",
                "ann|of ann bob|of bob");
    }

    @Test
    void aResetReturnsToTheValuesOfTheConnection() {
        run(here, "create role joe", "set role joe", "set timezone = 'Asia/Tokyo'");
        apart(
                "begin; reset role; reset timezone; update t set note = current_user || ' ' || current_setting('timezone'); commit",
                "select 1");

        assertEverywhere("select distinct note from t", "capstan UTC");
    }

    @Test
    void keysThatWouldGoToOtherRowsAreHeld() {
        run(here, "create table invoices (id serial primary key, customer int)");
        apart(
                "insert into invoices (customer) select id from t order by n, id",
                "update t set n = 0 where id = 2");

        assertThat(held()).isEqualTo("rows");
    }

    @ParameterizedTest
    @ValueSource(strings = {"t", "parts"})
    void aValueThatWasMadeFromAHeldOneIsHeldBehindIt(String table) {
        run(
                here,
                "create table parts (id int primary key, n int) partition by hash (id)",
                "create table part partition of parts for values with (modulus 1, remainder 0)",
                "insert into parts values (1, 10)");
        String write = "update " + table + " set n = %d where id = 1";
        apart(write.formatted(9) + "; " + write.formatted(8), write.formatted(9));

        assertEverywhere("select behind[1] from capstan_tentative where id = 2", "1");
    }

    @Test
    void aLockOfTheMajorityDelaysTheSideOnlyOnce() {
        cut();
        for (int i = 0; i < 3; i++)
            run(here, "begin", "set local lock_timeout = 0", "update t set n = n + 1", "commit");
        run(there, "begin", "select id from t for update");
        heal();
        pass(25);

        assertThat(rows(here, "select count(*) from capstan_tentative where detail like '%locked'"))
                .isEqualTo("3");
    }

    @Test
    void aLimitThatWouldNeverPassHoldsTheTransaction() {
        run(here, "create role app login", "grant all on t to app");
        logIn("app");
        apart("delete from t", "alter role app connection limit 0");
        pass(25);

        assertThat(rows(there, "select detail from capstan_tentative"))
                .contains("too many connections");
    }

    @ParameterizedTest
    @CsvSource({"true, error, 10 12", "false, '', 11 12"})
    void aDefectCostsAtMostTheRecordThatMeetsIt(boolean inRecord, String causes, String values) {
        cut();
        run(here, "update t set n = n + 1 where id = 1", "update t set n = n + 2 where id = 2");
        var isDue = new AtomicBoolean(true);
        here.process().breakKeeper(ofSession -> ofSession == inRecord && isDue.getAndSet(false));
        heal();

        assertThat(isDue).isFalse();
        assertThat(held()).isEqualTo(causes);
        assertEverywhere("select n from t order by id", values);
    }

    @ParameterizedTest
    @ValueSource(strings = {"text", "text default 'new'"})
    void aDeletionNoticesAValueInAColumnThatItsSideDidNotKnow(String type) {
        apart(
                "delete from t where id = 1; delete from t where id = 2",
                "alter table t add extra " + type + "; update t set extra = 'keep' where id = 1");

        assertThat(held()).isEqualTo("rows");
        assertEverywhere("select id, extra from t", "1|keep");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '/',
            textBlock =
                    """
                    update purse set paid = paid + pending, pending = 0 / conflict
                    update purse set paid = paid + net, pending = 0 / conflict
                    update purse set paid = paid + 1, pending = 0 / conflict
                    update purse set paid = id, pending = 0 / conflict
                    update purse set pending = 0 / conflict
                    update purse set paid = 0, pending = 0 / conflict
                    select count(empty_purse()) / conflict
                    begin; update t set n = n + (select sum(net) from purse); update purse set paid = 1, pending = 0; commit / conflict
                    begin isolation level serializable; update purse set paid = 1, pending = 0; commit / conflict
                    begin; select * from purse; update purse set paid = 1, pending = '0'::int8; commit / ''
                    """)
    void anAssignmentOfTheOldValueCountsUnlessAnObjectIsSaved(String minority, String causes) {
        run(
                here,
                "create table purse (id int primary key, pending int, paid int, net int generated always as (pending * 1) stored)",
                "insert into purse values (1, 0, 0)",
                "create function empty_purse() returns void language plpgsql as $$ begin"
                        + " update purse set paid = 1, pending = 0; end $$");
        apart(minority, "update purse set pending = pending + 50");

        assertThat(held()).isEqualTo(causes);
        assertEverywhere("select pending from purse", "50");
        rows(there, "select capstan_apply(id) from capstan_tentative");
        assertEverywhere("select pending from purse", causes.isEmpty() ? "50" : "0");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '/',
            quoteCharacter = '"',
            textBlock =
                    """
                    update t set note = 'x' where id = 1 / update t set note = 'x', n = 0 where id = 1
                    update t set note = 'x' where id = 1 / update t set note = 'x' where id = 1
                    update t set note = 'x' where id = 1 / update t set name = 'a', n = 0, note = 'x', seen = 0 where id = 1
                    update t set n = n - 10 where id = 1 / update t set n = 0, note = 'x' where id = 1
                    update t set note = 'x' where id = 1 / update t set note = 'x' where id = 1 and note is null
                    insert into t values (7, 'd') / insert into t values (7, 'd') on conflict do nothing
                    insert into t values (7, 'd') / do $$ begin insert into t values (7, 'd') on conflict do nothing; end $$
                    delete from t where id = 1 / delete from t where id = 1
                    select count(close_first()) / select count(close_first())
                    call close_both() / call close_both()
                    update t set n = 0 / do $$ begin if exists (select from t where n > 0) then update t set n = 0; end if; end $$
                    """)
    void aWriteThatRepeatsAHeldOneIsHeldBehindIt(String first, String second) {
        String unlessClosed =
                " language plpgsql as $$ begin if (select note is null from t where id = 1) then update t set note = 'x'%s; end if; end $$";
        run(
                here,
                "create function close_first() returns void"
                        + unlessClosed.formatted(" where id = 1"),
                "create procedure close_both()" + unlessClosed.formatted(" where id < 3"));
        cut();
        run(here, "begin", "insert into t (name) values ('c')", first, "commit", second);
        run(there, "insert into t (name) values ('c')");
        heal();

        assertEverywhere("select id, behind[1] from capstan_tentative where id > 1", "2|1");
        run(there, "delete from t where name = 'c'");
        assertThat(rows(there, "select id from capstan_retry(1) where applied")).isEqualTo("1 2");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "id bigint primary key",
                "id serial, day int default 1, primary key (id, day)"
            })
    void aKeyThatWasDrawnInAnEarlierTransactionIsKnownToo(String key) {
        run(
                here,
                "create table posts (" + key + ", slug text unique)",
                "create table likes (post int)");
        cut();
        String id = rows(here, "select nextval('t_id_seq')");
        run(here, "insert into posts (id, slug) values (" + id + ", 'a')");
        run(here, "insert into likes values (" + id + ")", "insert into likes values (1)");
        run(there, "insert into posts (id, slug) values (1, 'a')");
        heal();

        assertThat(held()).isEqualTo("error key");
    }

    @Test
    void aWriteWithoutEffectIsHeldIfItWouldHaveOneNow() {
        apart("update t set note = 'x'; delete from t where n = 3", "update t set n = 3");

        assertThat(held()).isEqualTo("answer");
        assertEverywhere("select count(*) from t", "2");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '/',
            textBlock =
                    """
                    n = 100 / update t set n = n - 30 / error conflict
                    n = n + 90 / begin; select id, n from t; update t set n = n - 30; commit / error answer
                    n = n + 90 / begin; select id, n from t; update t set n = n + 1; commit / error
                    n = n + 90 / update t set n = n - 30 / error
                    n = 100 / update t set n = (select count(*) from t) / error
                    """)
    void aCounterIsHeldIfItRestsOnAHeldValue(String restock, String later, String causes) {
        String insert = "insert into names values ('c')";
        run(here, "create table names (name text primary key)");
        apart("begin; " + insert + "; update t set " + restock + "; commit; " + later, insert);

        assertThat(held()).isEqualTo(causes);
        assertEverywhere(
                "select count(*) from capstan_tentative where id = 2 and behind <> '{1}'", "0");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "serial primary key",
                "uuid primary key default gen_random_uuid()",
                "text primary key default gen_random_uuid()",
                "uuid unique default gen_random_uuid()",
                "text primary key default 'no. ' || nextval('t_id_seq')"
            })
    void aTextThatHoldsTheKeyOfAHeldRowIsHeldBehindIt(String key) {
        run(
                here,
                "create table users (id " + key + ", name text unique)",
                "create table log (object text)");
        String insert = "insert into users (name) values ('sam')";
        cut();
        run(here, "insert into log values ('" + rows(here, insert + " returning id") + "')");
        run(here, "insert into log values ('sam')");
        run(there, insert);
        heal();

        assertThat(held()).isEqualTo("error key");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '/',
            textBlock =
                    """
                    unique (days) deferrable / [1,5) / error key
                    unique (days) deferrable / [2,6) / error
                    exclude using gist (days with &&) / [1,5) / error key
                    exclude using gist (days with &&) / [0,2) / error key
                    exclude using gist (days with &&) / [4,9) / error key
                    exclude using gist (days with &&) / [5,9) / error
                    """)
    void aRowOfTheMajorityDoesNotAnswerForAHeldOneThatItExcludes(
            String constraint, String days, String causes) {
        run(here, "create table stays (id serial primary key, days int4range, " + constraint + ")");
        String book = "insert into t (name) values ('c'); insert into stays (days) values ('%s')";
        apart(
                "begin; "
                        + book.formatted("[1,5)")
                        + "; commit"
                        + "; begin; select count(*) from stays; update t set n = 0 where id = 1; commit",
                book.formatted(days));

        assertThat(held()).isEqualTo(causes);
    }

    @Test
    void theValuesOfTheSessionAreThoseOfTheSide() {
        cut();
        run(
                here,
                "update t set note = concat_ws(',', pg_backend_pid(), inet_client_addr(), inet_client_port(), pg_postmaster_start_time())");
        String ofSide = rows(here, ROWS);
        heal();

        assertEverywhere(ROWS, ofSide);
    }

    @ParameterizedTest
    @CsvSource({"'g = 0, ', '', 1|1", "'', conflict, 0|1"})
    void aSavedObjectMayLeaveOutATenthOfItsColumns(String ninth, String cause, String row) {
        run(
                here,
                "create table wide (id int primary key, a int, b int, c int, d int, e int, f int, g int, hidden int, created int)",
                "insert into wide values (1, 0, 0, 0, 0, 0, 0, 0, 0, 0)");
        apart(
                "update wide set a = 1, b = 0, c = 0, d = 0, e = 0, f = 0, " + ninth + "hidden = 0",
                "update wide set hidden = 1");

        assertThat(held()).isEqualTo(cause);
        assertEverywhere("select a || '|' || hidden from wide", row);
    }
}
