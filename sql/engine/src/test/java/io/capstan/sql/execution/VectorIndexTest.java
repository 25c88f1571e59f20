package io.capstan.sql.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.session.TestDatabase;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.StringJoiner;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// `hnsw` and `ivfflat` indexes. The vectors lie in a few clouds, far from the origin.
final class VectorIndexTest {
    private static final int DIMENSIONS = 12;
    private static final String INDEX = "create index near on t using hnsw (e vector_l2_ops)";

    private final TestDatabase db = new TestDatabase();
    private final Random random = new Random(1);
    private int rows;

    @BeforeEach
    void createTable() {
        db.execute("create extension vector; set enable_seqscan = off");
        db.execute("create table t (id int primary key, shelf int, e vector(12))");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    hnsw (e vector_l2_ops); e <-> %s
                    hnsw (e vector_cosine_ops); %s <=> e
                    hnsw (e vector_ip_ops) with (m = 8, ef_construction = 32); e <#> %s
                    ivfflat (e) with (lists = 5); e <-> %s
                    hnsw ((e::halfvec(12)) halfvec_cosine_ops); e::halfvec(12) <=> %s
                    hnsw (e vector_l2_ops) where shelf >= 0; e <-> %s
                    """)
    void aSearchFindsNearlyAllOfTheNearestRows(String index, String distance) {
        insert(1500);
        db.execute("create index near on t using " + index);
        for (String filter : List.of("shelf >= 0", "shelf >= 0 and id % 10 = 3")) {
            int found = 0;
            for (int i = 0; i < 10; i++) {
                String order = distance.formatted(vector());
                String query =
                        "select id from t where " + filter + " order by " + order + " limit 10";
                requireIndex(query);
                List<String> ids = new ArrayList<>(db.rows(query));
                assertThat(ids).hasSize(10);
                ids.retainAll(exactly(query));
                found += ids.size();
            }
            assertThat(found).as(filter).isGreaterThanOrEqualTo(95);
        }
        requireIntact();
    }

    @Test
    void anIndexFindsBitsByTheirHammingDistance() {
        db.execute(
                "create table b as select i id, (i * 40503)::bit(16) bits from generate_series(1, 900) i");
        db.execute("create index near on b using hnsw (bits bit_hamming_ops)");
        String query = "select bits <~> (7 * 40503)::bit(16) d from b order by d limit 3";
        requireIndex(query);
        assertThat(db.rows(query)).isEqualTo(exactly(query)).startsWith("0");
    }

    @Test
    void oneHugeVectorHidesNoOtherRow() {
        insert(1500);
        db.execute("insert into t values (1501, 0, array_fill(1e11, '{12}'))");
        db.execute(INDEX);
        for (int id = 1; id <= 1500; id += 30)
            assertThat(
                            db.rows(
                                    "select id from t order by e <-> (select e from t where id = "
                                            + id
                                            + ") limit 1"))
                    .containsExactly(String.valueOf(id));
    }

    @Test
    void aSearchReadsFewRowsUnlessItIsAskedForMore() {
        insert(1500);
        db.execute(INDEX);
        String query = "select id from t order by e <-> " + vector() + " limit 5";
        assertThat(measured(query, "using near.*actual rows=(\\d+)")).isBetween(5L, 100L);
        long usual = entriesReadBy(query);
        db.execute("set hnsw.ef_search = 400");
        assertThat(usual).isLessThan(600).isLessThan(entriesReadBy(query));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select id from t where id in (7, 700, 1001, 1002) or shelf < 0 order by e <=> %s, id limit 10",
                "select id from t where e <=> %s < 0 or id = 5 order by e <=> %1$s limit 3",
                "select count(*) from (select id from t order by e <=> %s limit 2000) all_rows",
                "select t.id from t join picked using (id) order by e <=> %s, id limit 5",
                "select id from t order by e <=> null, id limit 2",
                "select id from t order by e <=> array_fill(0, '{12}')::vector, id limit 2",
                "select id from t order by e <=> %s, id limit 3 offset 999"
            })
    void aSearchNeverReturnsFewerRowsThanExist(String template) {
        insert(1000);
        db.execute("insert into t values (1001, 0, null), (1002, 0, array_fill(0, '{12}'))");
        db.execute("create table picked as select i id from generate_series(999, 1002) i");
        db.execute("create index near on t using hnsw (e vector_cosine_ops)");
        String query = template.formatted(vector());
        assertThat(db.rows(query)).isNotEmpty().isEqualTo(exactly(query));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select id, e <-> %s d from t order by d, id desc limit 3 offset 1",
                "select id from v order by e <-> %s limit 3",
                "with all_rows as (select id, e <-> %s d from t) select * from all_rows where d > 1 order by d limit 3",
                "select id from t order by e <-> (select e from t where id = 9) limit 3",
                "select t.id, name from t left join shelves s on s.id = shelf order by e <-> %s limit 3",
                "select a.id, b.id from t a, lateral (select id from t order by e <-> a.e limit 2) b where a.id < 4",
                "select id from t where shelf in (select id from shelves) order by e <-> %s limit 3"
            })
    void theIndexServesSearchesWithinLargerQueries(String template) {
        insert(600);
        db.execute("create view v as select id, e from t where shelf <> 2; " + INDEX);
        db.execute(
                "create table shelves (id int primary key, name text); insert into shelves values (1, 'a'), (2, 'b'), (3, 'c')");
        String query = template.formatted(vector());
        requireIndex(query);
        assertThat(db.rows(query)).isEqualTo(exactly(query));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "select id from t order by e <-> %s",
                "select id from t order by e <-> %s desc limit 3",
                "select id from t order by e <=> %s limit 3",
                "select id from t order by e <-> %s limit 3 for update",
                "select id from t order by e <-> %s fetch first 3 rows with ties",
                "select id from (select * from t order by id limit 50) first order by e <-> %s limit 3",
                "select id from (select *, rank() over (order by id) from t) ranked order by e <-> %s limit 3"
            })
    void otherQueriesStayExact(String template) {
        insert(200);
        db.execute(INDEX);
        assertThat(db.rows("explain " + template.formatted(vector())))
                .noneMatch(line -> line.contains("using near"));
    }

    @Test
    void thePlannerChoosesTheIndexOnlyForALargeTable() {
        String query = "select id from t order by e <-> " + vector() + " limit 3";
        insert(500);
        db.execute(INDEX + "; analyze t; reset enable_seqscan");
        assertThat(db.rows("explain " + query)).noneMatch(line -> line.contains("using near"));
        insert(4500);
        db.execute("analyze t");
        requireIndex(query);
    }

    @Test
    void aSearchSeesTheWritesOfItsTransaction() {
        insert(600);
        db.execute(INDEX);
        String target = vector();
        String query = "select id from t order by e <-> " + target + " limit 1";
        db.execute("begin; update t set e = " + target + " where id = 5");
        assertThat(db.rows(query)).containsExactly("5");
        db.execute("delete from t where id = 5");
        assertThat(db.rows(query)).isEqualTo(exactly(query)).doesNotContain("5");
    }

    @Test
    void anIndexThatBeganEmptyIsRebuiltOnceASearchFindsItOutgrown() {
        db.execute(INDEX);
        insert(1000);
        db.continueIndexBuilds();
        assertThat(readEntries()).isEqualTo(1000);
        db.continueIndexBuilds();
        assertThat(readEntries()).isLessThan(600);
        assertThat(db.rows("select relname from pg_class where relname like 'near%'"))
                .containsExactly("near");
        requireIntact();
    }

    @Test
    void anIndexIsRebuiltWhenOtherVectorsReplaceItsRows() {
        insert(1000);
        db.execute(INDEX + "; update t set e = e * array_fill(-1, '{12}')::vector");
        String search = "select id from t order by e <-> (select e from t where id = 1) limit 5";
        long before = entriesReadBy(search);
        db.continueIndexBuilds();
        assertThat(entriesReadBy(search)).isLessThan(before / 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"i % 2 * 1000 + random(), random()", "i * 1e16, 1"})
    void listsThatNoCentresCanDivideAreNotOutgrown(String elements) {
        db.execute(
                "create table u as select i, array["
                        + elements
                        + "]::vector(2) e from generate_series(1, 6000) i");
        db.execute(
                "create index on u using hnsw (e vector_l2_ops); select from u order by e <-> '[0.5,0.5]' limit 5");
        long before = db.store().roundTrips();
        db.continueIndexBuilds();
        assertThat(db.store().roundTrips()).isEqualTo(before);
    }

    @Test
    void aSearchForOneRowMissesNoMoreThanOneForTen() {
        insert(2000);
        db.execute(
                "update t set e = e - array_fill(20, '{12}')::vector; update t set e = e + e + e where id % 100 = 0");
        db.execute("create index near on t using hnsw (e vector_ip_ops)");
        int found = 0;
        for (int id = 1; id <= 40; id++) {
            String query =
                    "select id from t order by e <#> (select e from t where id = "
                            + id
                            + ") limit 1";
            if (db.rows(query).equals(exactly(query))) found++;
        }
        assertThat(found).isGreaterThanOrEqualTo(38);
    }

    @Test
    void theSettingsOfTheDatabaseDoNotStopTheRebuild() {
        db.execute(INDEX + "; create role guest; alter database capstan set role guest");
        insert(600);
        assertThat(readEntries()).isEqualTo(600);
        db.continueIndexBuilds();
        assertThat(readEntries()).isLessThan(600);
    }

    @Test
    void aTableCanRefuseTheAutomaticRebuild() {
        db.execute(INDEX + "; alter table t set (autovacuum_enabled = false)");
        insert(400);
        assertThat(readEntries()).isEqualTo(400);
        db.continueIndexBuilds();
        assertThat(readEntries()).isEqualTo(400);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "reindex index near",
                "reindex table concurrently t",
                "alter table t alter id type bigint",
                "alter table t alter shelf type text",
                "alter table t rename e to f; alter table t rename f to e",
                "alter table t drop constraint t_pkey",
                "begin; reindex index near; rollback",
                "delete from t",
                "truncate t",
                "update t set e = null; alter table t alter e type vector(70); alter table t alter e type vector(12)",
                "alter table t rename to old; create table t (like old including all); insert into t table old"
            })
    void theEntriesStayRightThroughOtherStatements(String statement) {
        insert(300);
        db.execute(INDEX);
        db.execute(statement);
        insert(200);
        db.connect()
                .execute("delete from t where id % 3 = 0; update t set e = e + e where id % 3 = 1");
        requireIntact();
        String query = "select id from t order by e <-> (select e from t where id = 499) limit 1";
        requireIndex(query);
        assertThat(db.rows(query)).containsExactly("499");
    }

    @Test
    void eachPartitionHasItsOwnLists() {
        insert(900);
        db.execute(
                """
                create table p (like t) partition by range (id);
                create table low partition of p for values from (0) to (400);
                create table high partition of p for values from (400) to (2000);
                insert into p table t; create index on p using hnsw (e vector_l2_ops)
                """);
        String query = "select id from p order by e <-> " + vector() + " limit 5";
        assertThat(db.rows("explain " + query))
                .filteredOn(line -> line.contains("Order By"))
                .hasSize(2);
        assertThat(db.rows(query)).isEqualTo(exactly(query));
        assertThat(db.rows("check table low")).isEmpty();
    }

    @Test
    void aPolicyHidesRowsWithoutShorteningTheResult() {
        insert(600);
        db.execute(INDEX + "; create role reader login; grant select on t to reader");
        db.execute(
                "alter table t enable row level security; create policy own on t using (shelf = 3)");
        db.execute("set role reader");
        String query = "select shelf, id from t order by e <-> " + vector() + " limit 4";
        requireIndex(query);
        assertThat(db.rows(query)).isEqualTo(exactly(query)).allMatch(row -> row.startsWith("3|"));
    }

    @Test
    void theOwnerOfATableNeedsNoFurtherRight() {
        insert(300);
        db.execute(
                "create role writer; grant create on schema public to writer; alter table t owner to writer");
        db.execute("set role writer; " + INDEX + "; reindex index near");
        assertThat(db.outcome("drop index near; drop table t")).startsWith("DROP");
    }

    @Test
    void hugeAndEqualVectorsDoNoHarm() {
        db.execute(
                "insert into t select i, 0, array_fill(i / 400 * 3e38, '{12}') from generate_series(1, 402) i");
        db.execute(INDEX + "; delete from t where id = 401");
        requireIntact();
        for (String element : List.of("0", "3e38")) {
            String query =
                    "select id from t order by e <-> array_fill(%s, '{12}')::vector, id limit 3"
                            .formatted(element);
            assertThat(db.rows(query)).isEqualTo(exactly(query));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "e vector_l1_ops",
                "(e::sparsevec) sparsevec_l2_ops",
                "(binary_quantize(e)::bit(12)) bit_jaccard_ops"
            })
    void someClassesHaveNoEntriesAndSaySo(String key) {
        insert(200);
        db.execute("create index near on t using hnsw (" + key + ")");
        assertThat(db.notices()).anyMatch(notice -> notice.message().contains("stay exact"));
        requireIntact();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            textBlock =
                    """
                    create index on t using hnsw (e); 42704
                    create index on t using ivfflat (e vector_l1_ops); 42704
                    create index on t using hnsw (e halfvec_l2_ops); 42804
                    create index on t using hnsw ((e || e) vector_l2_ops); 22023
                    create index on t using hnsw ((e::vector(2001)) vector_l2_ops); 54000
                    create index on t using hnsw (e vector_l2_ops) with (lists = 3); 22023
                    create index on t using hnsw (e vector_l2_ops, e vector_ip_ops); 0A000
                    create unique index on t using ivfflat (e); 0A000
                    alter table t add exclude using hnsw (e with =); 0A000
                    alter table t alter e type vector; 22023
                    alter table t alter e type halfvec(12); 42804
                    select from t order by e <-> '[1]' limit 1; 22000
                    drop extension vector; 2BP01
                    """)
    void whatPgvectorRefusesIsRefused(String statement, String state) {
        insert(3);
        db.execute(INDEX);
        assertThat(db.outcome(statement)).isEqualTo(state);
    }

    @Test
    void theCatalogShowsTheIndexAsItWasWritten() {
        db.execute(INDEX + " with (m = 8)");
        assertThat(db.rows("select pg_get_indexdef('near'::regclass)"))
                .containsExactly(
                        "CREATE INDEX near ON public.t USING hnsw (e vector_l2_ops) WITH (m='8')");
        db.execute("drop extension vector cascade");
        assertThat(db.rows("select amname from pg_am")).doesNotContain("hnsw");
        assertThat(db.outcome("create index on t using hnsw (id)")).isEqualTo("42704");
    }

    private void insert(int count) {
        var values = new StringJoiner(", ");
        for (int i = 0; i < count; i++)
            values.add("(%d, '%d', %s)".formatted(++rows, rows % 5, vector()));
        db.execute("insert into t values " + values);
    }

    private String vector() {
        var cloud = new Random(random.nextInt(8) * 7919L);
        var elements = new StringJoiner(",", "'[", "]'");
        for (int i = 0; i < DIMENSIONS; i++)
            elements.add(
                    Float.toString(
                            (float) (20 + 4 * cloud.nextGaussian() + random.nextGaussian())));
        return elements.toString();
    }

    private List<String> exactly(String query) {
        db.execute("set enable_indexscan = off; set enable_seqscan = on");
        assertThat(db.rows("explain " + query)).noneMatch(line -> line.contains("Order By"));
        List<String> result = db.rows(query);
        db.execute("set enable_indexscan = on; set enable_seqscan = off");
        return result;
    }

    private void requireIndex(String query) {
        List<String> plan = db.rows("explain " + query);
        assertThat(plan).as(String.join("\n", plan)).anyMatch(line -> line.contains("Order By"));
    }

    private void requireIntact() {
        assertThat(db.rows("check table t")).isEmpty();
    }

    private long readEntries() {
        return entriesReadBy("select id from t order by e <-> " + vector() + " limit 5");
    }

    private long entriesReadBy(String query) {
        return measured(query, "Entries: (\\d+)");
    }

    private long measured(String query, String pattern) {
        String plan = String.join("\n", db.rows("explain analyze " + query));
        return Pattern.compile(pattern)
                .matcher(plan)
                .results()
                .mapToLong(found -> Long.parseLong(found.group(1)))
                .sum();
    }
}
