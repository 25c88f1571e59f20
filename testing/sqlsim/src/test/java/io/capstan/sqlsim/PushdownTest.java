package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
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
