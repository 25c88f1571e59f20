package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.capstan.core.Bytes;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.Result;
import io.capstan.core.request.TransactionQuery;
import io.capstan.core.request.TransactionResult;
import io.capstan.core.transaction.RowsToRead;
import io.capstan.kernel.port.RowProgramRunner;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.execution.ScanProgramRunner;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Work at the shards, beside the same work in the session.
@Tag("slow")
class PushdownTest extends SimulatedSqlCases {
    /// The shards run a program for each of these.
    private static final List<String> PUSHED =
            """
            SELECT count(*), sum(n), avg(n), min(t), max(d), bool_or(b), bit_xor(n), stddev(n) FROM r WHERE n % 3 = 0
            SELECT sum(price * (1 - price / 7)), avg(price), max(price), count(price), sum(id::bigint) FROM r
            SELECT count(*), sum(n), min(t) FROM r WHERE n > 1000
            SELECT n % 4, b, count(*) FILTER (WHERE t LIKE '%1%'), sum(added) FROM r GROUP BY 1, 2 HAVING count(*) > 1 ORDER BY 1, 2
            SELECT c, count(*), max(a) FROM r GROUP BY c ORDER BY c
            SELECT sum(f), string_agg(t, ''), count(DISTINCT n) FROM r WHERE b
            SELECT * FROM r WHERE t LIKE 'row 1%' AND price BETWEEN 3 AND 40.5 OR n IS NULL
            SELECT id FROM r WHERE n IN (1, 5, NULL) OR NOT n = ANY (a) AND n < ALL (ARRAY[id, 3])
            SELECT id FROM r WHERE CASE WHEN b THEN n ELSE coalesce(nullif(n, 2), 7) END > greatest(id % 9, 5) AND b IS NOT TRUE
            SELECT id, j FROM r WHERE j ->> 'k' = '3' AND t::varchar(5) IS DISTINCT FROM 'row 1' AND d < date '2020-06-01' + interval '1 day'
            SELECT id FROM r WHERE (n+n+n+n+n+n+n+n+n+n+n+n+n+n) BETWEEN 28 AND 56 AND d < now() + interval '99 years'
            SELECT id FROM r WHERE n > (SELECT avg(n) FROM r) AND id IN (SELECT n * 7 FROM r)
            SELECT k, (SELECT count(*) FROM r WHERE n + 0 < k) FROM generate_series(1, 3) k
            SELECT DISTINCT n, upper(c) FROM r
            SELECT id, t FROM r ORDER BY n DESC NULLS LAST, b LIMIT 7 OFFSET 2
            SELECT id FROM r WHERE n = 4 LIMIT 3
            SELECT id, t FROM r WHERE id < 350 AND n <> 1 ORDER BY id DESC LIMIT 300
            SELECT max(id) FROM r
            SELECT count(*), sum(n) FROM heap WHERE n > 2
            SELECT n, count(*) FROM hashed WHERE id > 5 GROUP BY n ORDER BY n
            SELECT id FROM hashed WHERE n = 3
            SELECT id FROM r WHERE 1 / (id - 390) < 1 LIMIT 300
            """
                    .lines()
                    .toList();

    private static final List<String> OTHERS =
            """
            SELECT id FROM r WHERE 1 / (id - 390) < 1
            SELECT sum(n * 1000000000) FROM r
            SELECT DISTINCT t::int FROM r
            SELECT count(*) FROM r WHERE CASE WHEN id < 0 THEN id / 0 = 1 / (1 - 1) ELSE true END
            SELECT count(*) FROM r WHERE length(repeat(t, CASE id WHEN 300 THEN 900000 ELSE 1 END)) > 6
            SELECT count(*) FROM r WHERE d::timestamptz::text LIKE '%+00'
            SELECT t FROM r ORDER BY t DESC LIMIT 300
            """
                    .lines()
                    .toList();

    /// The shards run a join for each of these.
    private static final List<String> JOINED =
            """
            SELECT label, count(*), sum(price * weight), min(t) FROM r JOIN kind USING (n) GROUP BY 1 ORDER BY 1
            SELECT count(*), count(label), sum(weight) FROM r LEFT JOIN kind k ON k.n = r.n AND weight > id % 4
            SELECT id, label, pair FROM r JOIN kind USING (n) WHERE id + weight > 380
            SELECT id FROM r LEFT JOIN kind USING (n) WHERE coalesce(weight, 0) = 0 AND b
            SELECT count(*) FROM r WHERE EXISTS (SELECT FROM kind k WHERE k.n = r.n AND weight < id % 5)
            SELECT id FROM r WHERE NOT EXISTS (SELECT FROM kind k WHERE k.n = r.n) AND t LIKE '%7'
            SELECT k.label, l.label, count(*) FROM r JOIN kind k USING (n) LEFT JOIN kind l ON l.c = r.c AND l.weight > k.weight GROUP BY 1, 2 ORDER BY 1, 2
            SELECT DISTINCT weight, b FROM r JOIN kind USING (c) LIMIT 9
            SELECT id, label FROM r JOIN kind USING (n) ORDER BY weight DESC, b LIMIT 7
            SELECT id, label FROM r JOIN kind USING (c) WHERE id + weight > 290 LIMIT 50
            SELECT sum(s.twice + weight) FROM (SELECT n + 1 AS m, 10 / coalesce(id, 0) AS twice FROM r WHERE b) s JOIN kind ON n = m
            SELECT label, count(*) FROM r JOIN kind ON price BETWEEN weight AND 2 * weight GROUP BY 1 ORDER BY 1
            SELECT count(*), sum(id) FROM r JOIN kind ON price = weight
            SELECT count(*) FROM r JOIN kind ON a = ARRAY[kind.n, 2] AND j = jsonb_build_object('k', kind.n)
            SELECT count(*), max(label) FROM r JOIN (SELECT * FROM kind WHERE n > 99) k USING (n)
            SELECT sum(f * weight), count(DISTINCT pair) FROM r JOIN kind USING (n)
            SELECT count(*) FROM r JOIN kind USING (n) WHERE id > weight AND random() * id * weight >= 0
            SELECT count(*), sum(weight) FROM heap JOIN kind USING (n)
            SELECT count(*), sum(weight) FROM hashed JOIN kind USING (n)
            SELECT g, (SELECT sum(coalesce(weight, id) % g) FROM r LEFT JOIN kind k ON k.n = r.n) FROM generate_series(1, 2) g
            SELECT id FROM r JOIN kind USING (n) WHERE weight / (id - 390) < 9 LIMIT 200
            SELECT sum(coalesce(weight, 1) / (id - 390)) FROM r LEFT JOIN kind USING (c)
            """
                    .lines()
                    .toList();

    private static final List<String> OTHER_JOINS =
            """
            SELECT count(*) FROM r LEFT JOIN (SELECT n, 1 / (n - 3) AS q FROM kind) k ON q = r.n WHERE id + 0 < 0
            SELECT count(*) FROM r JOIN kind USING (n) WHERE CASE WHEN id < weight - 9 THEN id = 1 / (1 - 1) ELSE true END
            SELECT count(*) FROM r JOIN kind ON upper(t)::citext = ('Row ' || kind.n)::citext
            SELECT count(*) FROM r JOIN kind ON t::citext COLLATE "C" = ('Row ' || kind.n)::citext
            SELECT count(*), max(label COLLATE "en-x-icu") FROM r JOIN kind ON t COLLATE "en-x-icu" = 'row ' || kind.n
            SELECT count(*), max(id + length(long)) FROM r JOIN (SELECT n, repeat(label, 9000) AS long FROM kind OFFSET 0) k USING (n)
            SELECT count(g) FROM r LEFT JOIN generate_series(1, 9000) g ON g = id * 30
            SELECT g, (SELECT count(k.n) FROM r LEFT JOIN kind k ON k.n = r.n AND weight = g) FROM generate_series(1, 3) g
            """
                    .lines()
                    .toList();

    private static final String COUNT = "SELECT count(*) FROM r";

    private final List<Bytes> programs = new ArrayList<>();
    private int parts;

    @Override
    void answered(NodeOperation operation, Result result) {
        if (!(operation instanceof TransactionQuery.Read read
                && read.target() instanceof RowsToRead.Part part)) return;
        parts++;
        if (result instanceof TransactionResult.PartRead found && !found.output().isEmpty())
            programs.add(part.program());
    }

    @Test
    void pushedAndLocalExecutionGiveTheSameAnswersAndErrors() {
        SqlConnection session = withTables();
        for (String query : PUSHED) {
            programs.clear();
            assertSameInAllModes(session, query);
            assertThat(programs).as(query).isNotEmpty();
        }
        for (String query : OTHERS) assertSameInAllModes(session, query);
        assertThat(answer(session, "always", OTHERS.getFirst()))
                .isEqualTo("22012 division by zero");

        run(
                session,
                "BEGIN ISOLATION LEVEL SERIALIZABLE",
                "DELETE FROM r WHERE id IN (3, 301)",
                "INSERT INTO r (id, n) VALUES (0, 3), (999, 6)",
                "UPDATE hashed SET n = 3 WHERE id % 50 = 0");
        for (String query :
                List.of(PUSHED.getFirst(), PUSHED.get(16), PUSHED.get(17), PUSHED.get(20)))
            assertSameInAllModes(session, query);
        run(session, "COMMIT");
    }

    @Test
    void joinsAtTheShardsGiveTheSameAnswersAndErrors() {
        SqlConnection session = withSmallTable();
        for (String query : JOINED) {
            programs.clear();
            assertSameInAllModes(session, query);
            assertThat(programs).as(query).anyMatch(PushdownTest::hasJoins);
        }
        assertThat(answer(session, "always", JOINED.getLast())).isEqualTo("22012 division by zero");
        for (String query : OTHER_JOINS) assertSameInAllModes(session, query);

        run(
                session,
                "BEGIN ISOLATION LEVEL SERIALIZABLE",
                "UPDATE r SET n = 2 WHERE id IN (3, 301)",
                "UPDATE kind SET weight = 50 WHERE n = 2");
        for (String query : JOINED.subList(0, 3)) assertSameInAllModes(session, query);
        run(session, "COMMIT");
    }

    @Test
    void aProgramKeepsNoBytesThatTheNextRowOverwrites() {
        SqlConnection session = connect(1);
        run(
                session,
                "CREATE TABLE r (id int PRIMARY KEY, raw bytea, list bytea[], t text)",
                "INSERT INTO r SELECT i, b, ARRAY[b], md5(b) FROM generate_series(1, 300) i, decode(md5((i % 7)::text), 'hex') b");
        // A scan of several ranges packs no blocks, so it gets the store's own rows.
        String rows = " FROM r WHERE id < 140 OR id > 160 ";
        for (String column : List.of("raw", "list", "t"))
            assertSameInAllModes(
                    session,
                    "SELECT md5(%s::text), count(*)%sGROUP BY %1$s ORDER BY 1"
                            .formatted(column, rows));
        assertThat(programs).isNotEmpty();
    }

    @Test
    void theShardsCountTheEntriesOfTheNarrowestCompleteIndex() {
        SqlConnection session = withIndexedTable();
        assertThat(answer(session, "on", "EXPLAIN " + COUNT))
                .contains("Index Only Scan using narrow", "At Shards: partial aggregate");
        for (int round = 0; round < 2; round++) {
            for (String mode : List.of("off", "on", "always"))
                assertThat(answer(session, mode, COUNT)).isEqualTo("[[540]]");
            // The copies of version rows are written, which are no entries.
            run(session, "SELECT count(*) FROM r WHERE n = 6");
            pass(5);
        }
        assertThat(programs).anyMatch(PushdownTest::readsEntries);
        assertSameInAllModes(session, "SELECT 1 FROM r LIMIT 400");
        assertThat(answer(session, "always", "SELECT count(n) FROM r")).isEqualTo("[[486]]");

        run(session, "BEGIN", "DELETE FROM r WHERE id < 10", "INSERT INTO r (id) VALUES (0)");
        assertThat(answer(session, "always", COUNT)).isEqualTo("[[532]]");
    }

    @Test
    void aCommitConflictsWithANewEntryOfTheIndexThatItHasCounted() {
        SqlConnection session = withIndexedTable();
        run(session, "CREATE TABLE log (n int)");
        String[] block = {
            "BEGIN ISOLATION LEVEL SERIALIZABLE", COUNT, "INSERT INTO log VALUES (1)"
        };
        run(session, COUNT);
        pass(5);
        run(session, block);
        run(session, "COMMIT");
        run(session, block);
        run(connect(2), "INSERT INTO r (id, n) VALUES (601, 8)");
        assertThatThrownBy(() -> run(session, "COMMIT"))
                .isInstanceOfSatisfying(
                        SqlException.class,
                        failure -> assertThat(failure.state().code()).isEqualTo("40001"));
    }

    @Test
    void aSmallTableIsCountedByItsRows() {
        SqlConnection session = withIndexedTable();
        run(session, "RESET enable_seqscan");
        assertThat(answer(session, "on", "EXPLAIN " + COUNT)).contains("Seq Scan");
    }

    private static boolean readsEntries(Bytes program) {
        return program.length() > 1 && program.at(1) == 3;
    }

    /// Some keys of its narrowest complete index are null.
    private SqlConnection withIndexedTable() {
        SqlConnection session = connect(1);
        run(
                session,
                "CREATE TABLE r (id bigint PRIMARY KEY, n int, b bool, t text)",
                "INSERT INTO r SELECT i, nullif(i % 10, 3), i % 2 = 0, md5(i::text) FROM generate_series(1, 600) i",
                "CREATE INDEX wide ON r (t)",
                "CREATE INDEX partial ON r (b) WHERE b",
                "CREATE INDEX narrow ON r (n DESC)",
                "ALTER INDEX narrow SPLIT AT VALUES (6), (2)",
                "DELETE FROM r WHERE id > 500 AND id <= 560",
                "ANALYZE",
                "SET enable_seqscan = off");
        return session;
    }

    @Test
    void explainCountsTheRowsOfJoinsAtTheShards() {
        SqlConnection session = withSmallTable();
        assertThat(answer(session, "on", "EXPLAIN ANALYZE " + JOINED.getFirst()))
                .contains("At Shards: join if small, partial groups", "Loops at Shards: ");
        for (String query : JOINED.subList(0, 7)) {
            String explain = "EXPLAIN (ANALYZE, COSTS OFF, SUMMARY OFF) " + query;
            String traffic = "(Shards|Round Trips): \\d+";
            assertThat(answer(session, "always", explain).replaceAll(traffic, ""))
                    .isEqualTo(answer(session, "off", explain).replaceAll(traffic, ""));
        }
    }

    @Test
    void aCommitConflictsWithAChangeOfARowThatAJoinDropped() {
        SqlConnection session = withSmallTable();
        String[] block = {
            "BEGIN ISOLATION LEVEL SERIALIZABLE",
            "SELECT count(*) FROM r JOIN kind USING (n)",
            "INSERT INTO heap VALUES (1)"
        };
        // The copies of version rows are written, which would conflict too.
        pass(5);
        run(session, block);
        run(session, "COMMIT");
        run(session, block);
        assertThat(programs).anyMatch(PushdownTest::hasJoins);
        run(connect(2), "UPDATE r SET n = 2 WHERE id = 340");
        assertThatThrownBy(() -> run(session, "COMMIT"))
                .isInstanceOfSatisfying(
                        SqlException.class,
                        failure -> assertThat(failure.state().code()).isEqualTo("40001"));
    }

    @Test
    void noJoinSeesARowThatAPolicyHides() {
        SqlConnection session = withSmallTable();
        run(
                session,
                "CREATE ROLE ann",
                "GRANT SELECT ON r, kind TO ann",
                "CREATE POLICY p ON kind USING (weight <> 2)",
                "CREATE POLICY p ON r USING (id <> 390)",
                "ALTER TABLE kind ENABLE ROW LEVEL SECURITY",
                "SET ROLE ann");
        String ofKind = "SELECT sum(id / (weight - 2)) FROM r JOIN kind USING (n)";
        assertSameInAllModes(session, ofKind);
        assertThat(answer(session, "always", ofKind)).startsWith("[[");
        assertThat(programs).anyMatch(PushdownTest::hasJoins);
        run(session, "RESET ROLE", "ALTER TABLE r ENABLE ROW LEVEL SECURITY", "SET ROLE ann");
        assertThat(answer(session, "always", JOINED.getLast())).startsWith("[[");
    }

    @Test
    void aSumAtTheShardsComputesNothingFromAMissingRow() {
        assertSameInAllModes(
                withTables(),
                "SELECT sum(x) FROM (SELECT 1000 / coalesce(id, 0) AS x FROM r WHERE n = 3) s");
    }

    @Test
    void aDamagedJoinOnlyFails() {
        SqlConnection session = connect(1);
        run(
                session,
                "CREATE TABLE r (id int PRIMARY KEY, t text)",
                "INSERT INTO r SELECT generate_series(1, 60), 'a'",
                "ALTER TABLE r SPLIT AT VALUES (5), (30)");
        answer(
                session,
                "always",
                "SELECT sum(n) FROM r LEFT JOIN (VALUES ('a', 7), ('b', NULL)) v (t, n) ON v.t = r.t AND n > id");
        Bytes program = programs.getLast();
        assertThat(program.hex())
                .as("nodes of other releases run these bytes")
                .isEqualTo(
                        "010202011700000102190000010001000101010101170019000102013e0217001700020102010000020207026100026200"
                                + "0300010373756d0117000101020010000201");
        assertDamageOnlyFails(program);
    }

    @Test
    void aDamagedJoinWithAPartnerOnlyFails() {
        SqlConnection session = connect(1);
        run(
                session,
                "CREATE TABLE r (id int PRIMARY KEY, t text)",
                "INSERT INTO r VALUES (1, 'a')",
                "SET enable_hashjoin = off",
                "SET enable_nestloop = off");
        answer(
                session,
                "always",
                "SELECT max(p.t) FROM r LEFT JOIN r p ON p.id = r.id AND p.t > 'A'");
        Bytes program = programs.stream().filter(PushdownTest::hasJoins).findFirst().orElseThrow();
        assertThat(program.hex())
                .as("nodes of other releases run these bytes")
                .isEqualTo(
                        "0102010117000001000100050101000000400102011700000102190000010102013e021900190002010200190002410000"
                                + "00030001036d61780119000101020010000201");
        assertDamageOnlyFails(program);
    }

    @Test
    void aDamagedProgramOnlyFails() {
        SqlConnection session = connect(1);
        run(
                session,
                "CREATE TABLE r (id int PRIMARY KEY, t text)",
                "INSERT INTO r VALUES (1, 'a')");
        answer(
                session,
                "always",
                "SELECT t::char(3), sum(id * 1.5) FROM r WHERE t IN ('a', 'b') OR id > 2 GROUP BY 1");
        Bytes program = programs.getFirst();
        assertThat(program.hex())
                .as("nodes of other releases run these bytes")
                .isEqualTo(
                        "010102011700000102190000010105020d0001013d021900190002010100f10700080101020261026202013e02170017000201"
                                + "000017000202010319000192080801010103010102010373756d01a40d000102012a02a40d00a40d00020317"
                                + "0000a40d0001010000a40d0003020f0010000201");
        assertDamageOnlyFails(program);
    }

    static boolean hasJoins(Bytes program) {
        return program.length() > 1 && program.at(1) == 2;
    }

    private static void assertDamageOnlyFails(Bytes program) {
        for (int at = 0; at < program.length(); at++) {
            for (int value : List.of(0, 1, 0x7f, 0xff)) {
                byte[] damaged = program.toArray();
                damaged[at] = (byte) value;
                Throwable failure =
                        catchThrowable(() ->
                                ScanProgramRunner.INSTANCE.run(
                                        Bytes.wrap(damaged), new OneRow(), 1));
                if (failure != null) assertThat(failure).isInstanceOf(RuntimeException.class);
            }
        }
    }

    @Test
    void theShardsCheckNewConstraints() {
        SqlConnection session = withTables();
        run(session, "UPDATE r SET t = NULL WHERE id = 399", "SET capstan.pushdown = 'always'");
        programs.clear();

        run(session, "ALTER TABLE r ALTER added SET NOT NULL, ADD CHECK (n < 20 AND added > 4)");

        assertThat(programs).isNotEmpty();
        assertThatThrownBy(() ->
                        run(session, "ALTER TABLE r ALTER c SET NOT NULL, ALTER t SET NOT NULL"))
                .hasMessage("column \"t\" of relation \"r\" contains null values");
        assertThatThrownBy(() -> run(session, "ALTER TABLE r ADD CONSTRAINT low CHECK (n < 19)"))
                .hasMessage("check constraint \"low\" of relation \"r\" is violated by some row");
        assertThatThrownBy(() -> run(session, "ALTER TABLE r ADD CHECK (1 / (id - 390) < 2)"))
                .hasMessage("division by zero");
    }

    private SqlConnection withTables() {
        SqlConnection session = connect(1);
        run(
                session,
                "CREATE TABLE r (id int PRIMARY KEY, gone int, n int, t text, c char(4), price numeric, f float8, b bool, d date, a int[], j jsonb)",
                "INSERT INTO r SELECT i, 0, nullif(i * 7 % 11, 10), 'row ' || i, chr(97 + i % 3), i / 8.0, 1.0 / i, i % 5 > 1, date '2020-01-01' + i, ARRAY[i % 4, 2], jsonb_build_object('k', i % 6) FROM generate_series(1, 400) i",
                "ALTER TABLE r DROP gone, ADD added int DEFAULT 5",
                "UPDATE r SET added = id WHERE id % 40 = 0",
                "DELETE FROM r WHERE id BETWEEN 100 AND 120",
                "CREATE INDEX ON r (t)",
                "ALTER TABLE r SPLIT AT VALUES (110), (330)",
                "CREATE TABLE heap AS SELECT n FROM r",
                "CREATE TABLE hashed (id int PRIMARY KEY, n int) WITH (partitioning = 'hash', shards = 3)",
                "INSERT INTO hashed SELECT id, n FROM r");
        // More versions of one row than a scan walks over.
        for (int i = 0; i < 20; i++) run(session, "UPDATE r SET n = " + i + " WHERE id = 340");
        return session;
    }

    /// Its keys repeat, and some are null or missing.
    private SqlConnection withSmallTable() {
        SqlConnection session = withTables();
        run(
                session,
                "CREATE EXTENSION citext",
                "CREATE TYPE pair AS (x int, y text)",
                "CREATE TABLE kind (k int PRIMARY KEY, n int, c char(2), label text, weight numeric, pair pair)",
                "INSERT INTO kind SELECT i, nullif(i % 8, 7), chr(98 + i % 5), 'kind ' || i, nullif(i % 6, 5) * 1.0, (i, 'y')::pair FROM generate_series(1, 11) i",
                "ANALYZE",
                "SET enable_mergejoin = off");
        return session;
    }

    private void assertSameInAllModes(SqlConnection session, String query) {
        int before = parts;
        String local = answer(session, "off", query);
        assertThat(parts).as("parts without pushdown").isEqualTo(before);
        for (String mode : List.of("on", "always"))
            assertThat(answer(session, mode, query)).as(mode + ": " + query).isEqualTo(local);
        // Parts that were read ahead arrive.
        world.runFor(SECOND_NANOS * 7 / 10);
    }

    private String answer(SqlConnection session, String mode, String query) {
        run(session, "SET capstan.pushdown = '" + mode + "'");
        try {
            return on(session.process(), () -> session.execute(query).rows().toString());
        } catch (SqlException failure) {
            assertThat(failure.state().code())
                    .as(query + ": " + failure.getMessage())
                    .startsWith("22");
            return failure.state().code() + " " + failure.getMessage();
        }
    }

    /// The stored form of `(1, 'a')`.
    private static final class OneRow implements RowProgramRunner.Rows {
        private int taken;

        @Override
        public boolean next() {
            return taken++ == 0;
        }

        @Override
        public Bytes key() {
            return Bytes.ofLong(1);
        }

        @Override
        public Bytes value() {
            return Bytes.wrap(new byte[] {1, 1, 2, 1, 2, 2, 'a'});
        }

        @Override
        public void checkTime() {}
    }
}
