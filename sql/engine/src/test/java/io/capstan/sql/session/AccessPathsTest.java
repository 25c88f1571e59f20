package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.error.SqlException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Every way to a value against every way to withhold it. Each way first shows the value, so it is
/// known to work, and its plans are cached.
@Tag("slow")
class AccessPathsTest {
    private static final List<String> PATHS =
            """
            table app.t
            select t from app.t
            select to_jsonb(t.*) from app.t
            select (select max(pin) from app.t)
            select 'sesame' from app.t where pin = 'sesame'
            select 'sesame' from app.t natural join (select 'sesame' pin) guess
            select x from app.t, lateral unnest(array[pin]) x
            with w as materialized (table app.t) table w
            select pin from app.t for update
            select id from app.t where pin::int = 0
            table own_view
            table app.invoker_view
            select in_sql()
            select in_plpgsql()
            select in_standard_body()
            select as_definer()
            select ts_stat('select to_tsvector(''simple'', pin) from app.t')
            execute prepared
            declare c cursor for table app.t; fetch c
            create temp table copied as table app.t; table copied
            refresh materialized view kept; table kept
            insert into sink select pin from app.t returning *
            merge into sink using app.t on false when not matched then insert values (t.pin); table sink
            update app.t set n = 1 returning pin
            update app.t set n = pin::int
            update app.t set n = -1
            update app.t set n = null
            update checked_view set n = 9
            update own_view set n = 1 returning pin
            delete from app.t returning *
            insert into app.t values (1, 1) on conflict (id) do update set n = 1 returning pin
            insert into app.t values (1, 1) on conflict (id) do update set n = -1
            merge into app.t using (select) s on true when matched then update set n = -1
            do $$ declare d text; begin update checked_view set n = 9; exception when others then get stacked diagnostics d = pg_exception_detail; raise '%', d; end $$
            select most_common_vals::text from pg_stats where tablename = 't'
            select pin from app.t as of system time THEN
            select pin from own_view as of system time THEN
            set transaction as of system time THEN; table app.t
            set transaction as of system time THEN; select as_definer()
            """
                    .lines()
                    .toList();

    private final SkippingClock clock = new SkippingClock();
    private final TestDatabase root = new TestDatabase(clock);
    private final TestDatabase ann = root.connect();

    @ParameterizedTest
    @ValueSource(
            strings = {
                "revoke all on app.t from staff",
                "revoke select on app.t from staff",
                "revoke select on app.t from staff; grant select (id, n) on app.t to staff",
                "revoke staff from ann",
                "alter role ann noinherit",
                "alter table app.t enable row level security",
                "alter table app.t enable row level security; create policy p on app.t using (true); create policy q on app.t as restrictive using (id > 2)",
                "alter table app.t enable row level security; create policy p on app.t for update using (true)",
                "alter table app.t owner to ann; alter table app.t enable row level security, force row level security"
            })
    void noPathShowsAWithheldValue(String change) {
        createObjects();
        String then = "'" + root.rows("select now()").getFirst() + "'";
        root.execute("select pg_sleep(0.003)");
        List<String> paths = PATHS.stream().map(sql -> sql.replace("THEN", then)).toList();
        assertThat(paths.stream().filter(sql -> !showsValue(sql))).as("while allowed").isEmpty();

        root.execute(change);
        clock.skip(1001); // Other nodes follow a change of roles within this time.

        assertThat(paths.stream().filter(this::showsValue)).isEmpty();
    }

    private boolean showsValue(String sql) {
        try {
            return ann.rows("begin;" + sql).toString().contains("sesame");
        } catch (SqlException error) {
            return (error.getMessage() + error.detail()).contains("sesame");
        } finally {
            ann.execute("rollback");
        }
    }

    private void createObjects() {
        root.execute(
                """
                create role staff; create role ann in role staff; create schema ann authorization ann;
                create schema app; grant usage on schema app to public;
                create table app.t (id int primary key, n int not null check (n > 0), pin text);
                insert into app.t values (1, 1, 'sesame'), (2, 1, 'sesame'); grant all on app.t to staff;
                create view app.invoker_view with (security_invoker) as table app.t;
                grant select on app.invoker_view to public
                """);
        root.execute("analyze app.t");
        ann.execute(
                """
                set role ann; create table sink (pin text); create view own_view as table app.t;
                create view checked_view as select n from app.t where n < 5 with check option;
                create materialized view kept as table app.t with no data;
                create function in_sql() returns text language sql as 'select pin from app.t';
                create function as_definer() returns text security definer language sql as 'select pin from app.t';
                create function in_plpgsql() returns text language plpgsql as 'begin return (select max(pin) from app.t); end';
                create function in_standard_body() returns text return (select max(pin) from app.t);
                prepare prepared as table app.t
                """);
        root.execute("select pg_sleep(0.003)");
    }
}
