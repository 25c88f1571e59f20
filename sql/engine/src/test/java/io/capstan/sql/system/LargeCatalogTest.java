package io.capstan.sql.system;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.capstan.sql.relation.Column;
import io.capstan.sql.session.TestDatabase;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Statements cost as much among many tables as among few. The bytes that they allocate count all
/// their work, also what they read from the store.
@Tag("slow")
final class LargeCatalogTest {
    private static final String TABLE =
            """
            create table t# (id serial primary key, name text unique check (name > ''), parent int references t@)
            create index on t# (parent)
            comment on table t# is 'a table'
            grant select on t# to public
            """;

    private static final String STATEMENTS =
            """
            create table fresh (id serial primary key, n int references t5)
            create index on fresh (n)
            alter table fresh add m int default 1 check (m > 0)
            alter table fresh add foreign key (m) references t6
            alter table fresh alter m type bigint
            alter table fresh rename m to k
            comment on column fresh.k is 'a column'
            grant select on fresh to public
            create view shown as select n from fresh
            alter table fresh drop k
            alter table fresh rename to other
            truncate other
            drop table other cascade
            select c.oid from pg_class c left join pg_namespace n on n.oid = relnamespace where relname ~ '^(t5)$' collate "default" and pg_table_is_visible(c.oid)
            select attname, typname, pg_get_expr(adbin, adrelid), col_description(attrelid, attnum) from pg_attribute join pg_type t on t.oid = atttypid left join pg_attrdef on adrelid = attrelid and adnum = attnum where attrelid = 't5'::regclass
            select pg_get_indexdef(i.oid), (select pg_get_constraintdef(oid) from pg_constraint where conrelid = t.oid and conindid = i.oid) from pg_class i, pg_index, pg_class t where t.relname in ('t5', 't6') and indrelid = t.oid and indexrelid = i.oid
            select conname from pg_constraint where confrelid in (select pg_partition_ancestors('t5') union all values ('t5'::regclass))
            select relname from pg_depend join pg_class on oid = objid where refobjid = 't5'::regclass
            select * from information_schema.columns where (table_schema = 'public' and table_name = 't5') or (table_schema = 'public' and table_name = 't6')
            select * from information_schema.table_constraints c join information_schema.key_column_usage using (constraint_name) join information_schema.constraint_column_usage using (constraint_name) where c.table_name = 't5'
            select pg_get_serial_sequence('t5', 'id'), obj_description('t5'::regclass)
            """;

    private final TestDatabase db = new TestDatabase();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aStatementCostsTheSameAmongManyTables(boolean inOneTransaction) {
        TestDatabase otherNode = db.connect();
        db.execute("create table t0 (id int primary key)");
        if (inOneTransaction) db.execute("begin");
        createTables(1, 20);

        Map<String, Long> amongFew = costs(otherNode);
        createTables(20, Math.min(1000, 400 * Integer.getInteger("capstan.rounds", 1)));
        assertThat(costs(otherNode))
                .allSatisfy((sql, bytes) ->
                        assertThat(bytes)
                                .as(sql)
                                .isLessThan(amongFew.getOrDefault(sql, 0L) * 5 / 4));
    }

    @Test
    void aNodeCatchesUpHoweverFarItIsBehind() {
        TestDatabase otherNode = db.connect();
        db.execute("create type mood as enum ('0'); create table t0 (id int primary key, m mood)");
        String content =
                "select attrelid, attname, format_type(atttypid, null), enum_range(null::mood) from pg_attribute where attrelid > 16000";
        for (int first = 1; first < 64; first *= 2) {
            createTables(first, 2 * first);
            db.execute(
                    "alter type mood add value '"
                            + first
                            + "'; drop index t"
                            + first
                            + "_parent_idx");
            assertThat(otherNode.rows(content)).isEqualTo(db.rows(content));
            assertThat(otherNode.outcome("insert into t0 values (" + first + ", '" + first + "')"))
                    .isEqualTo("INSERT 0 1");
        }
    }

    @Test
    void everyKeyFindsTheRowsThatAScanDoes() {
        db.execute(
                """
                create schema app; create type app.mood as enum ('sad'); create type pair as (a int, m app.mood);
                create domain positive as int check (value > 0); create sequence ids;
                create table t (id serial primary key, n positive unique, m app.mood[] not null, k int default nextval('ids') + 1);
                create table app.t (id int generated always as identity references t, whole t, i regclass default 't_pkey'::regclass);
                create table parted (id int primary key references t) partition by list (id);
                create table part partition of parted default; create table heir () inherits (t);
                create view v as select id, n, 'ids'::regclass from t group by id; create materialized view kept as select id from v;
                create function f() returns trigger language plpgsql as 'begin return new; end';
                create function total() returns bigint return (select count(*) from t);
                create constraint trigger late after insert on t for each row execute function f();
                create policy p on t using (id in (select id from parted)); alter table t disable trigger all;
                comment on column t.n is 'a'; comment on index t_pkey is 'b'; comment on type pair is 'c';
                grant select (n) on t to public; create temporary table own (id serial primary key);
                select lo_from_bytea(5, 'a'), lo_from_bytea(4000000000, 'b')
                """);
        for (RelationInfo info : SystemCatalog.RELATIONS)
            for (Column column :
                    SystemCatalog.relation(info.schema().name(), info.name())
                            .orElseThrow()
                            .columns())
                if (SystemKey.of(info.name(), column.name()) != null)
                    compareWithScan(info.qualifiedName(), column.name());
    }

    private void compareWithScan(String table, String key) {
        Map<String, List<String>> scanned = new LinkedHashMap<>();
        String query = "select " + key + ", * from " + table;
        for (String row : db.rows(query))
            scanned.computeIfAbsent(row.substring(0, row.indexOf('|')), _ -> new ArrayList<>())
                    .add(row);
        assertThat(scanned).as(query).isNotEmpty();
        scanned.forEach((value, rows) ->
                assertThat(db.rows(query + " where " + key + " = '" + value + "'"))
                        .as(query)
                        .containsExactlyInAnyOrderElementsOf(rows));
    }

    private void createTables(int from, int to) {
        for (int i = from; i < to; i++)
            TABLE.replace("#", "" + i).replace("@", "" + (i - 1)).lines().forEach(db::execute);
    }

    /// With what it takes another node to follow. The cheaper of two runs counts, since one may
    /// load classes or grow a map.
    private Map<String, Long> costs(TestDatabase otherNode) {
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        Map<String, Long> costs = new LinkedHashMap<>();
        otherNode.execute("select from t0");
        for (String sql : STATEMENTS.repeat(2).lines().toList()) {
            long before = threads.getCurrentThreadAllocatedBytes();
            db.execute(sql);
            otherNode.execute("select from t0");
            costs.merge(sql, threads.getCurrentThreadAllocatedBytes() - before, Math::min);
        }
        return costs;
    }
}
