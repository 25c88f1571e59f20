package io.capstan.sql.table;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.session.TestDatabase;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ConversionTest {
    private final TestDatabase db = new TestDatabase();
    private final TestDatabase writer = db.connect();

    private void afterCopiedRows(String... statements) {
        for (String sql : statements)
            db.store().conversions().afterRows.add(() -> writer.execute(sql));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "replicas = 5",
                "shards = 4",
                "partitioning = 'directory'",
                "placement = 'region=eu'"
            })
    void writesDuringTheCopyReachTheRowsAndTheirIndexes(String options) {
        db.execute(
                "CREATE TABLE t (id int PRIMARY KEY, name text UNIQUE, n int); CREATE INDEX ON t (n)");
        db.execute("INSERT INTO t VALUES (1, 'a', 1), (2, 'b', 2), (3, 'c', 3)");
        afterCopiedRows(
                "UPDATE t SET name = 'x', n = 9 WHERE id = 1; UPDATE t SET name = 'a' WHERE id = 3",
                "DELETE FROM t WHERE id = 2",
                "INSERT INTO t VALUES (0, 'b', 2)");

        db.execute("ALTER TABLE t SET (" + options + ")");

        assertThat(writer.rows("SELECT * FROM t ORDER BY id"))
                .containsExactly("0|b|2", "1|x|9", "3|a|3");
        assertThat(writer.rows("CHECK TABLE t")).isEmpty();
    }

    @Test
    void oneErrorNamesAllThatStandsInTheWay() {
        db.execute(
                """
                CREATE TABLE users (id int PRIMARY KEY);
                CREATE TABLE carts (id int PRIMARY KEY, code text UNIQUE, owner int REFERENCES users);
                CREATE TABLE lines (cart int REFERENCES carts)
                """);

        assertThat(db.error("ALTER TABLE carts SET (replication = 'quorum', conflict = 'lww')"))
                .hasMessageContainingAll("carts_code_key", "carts_owner_fkey", "lines_cart_fkey");
        assertThat(db.store().keyspaces()).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "replication = 'quorum', conflict = 'lww'",
                "replication = 'quorum', conflict = 'lww', conditional = on"
            })
    void aTableGoesThereAndBackWithWhatDependsOnIt(String options) {
        db.execute(
                """
                CREATE TABLE t (id serial PRIMARY KEY, n int); INSERT INTO t (n) VALUES (1), (2);
                ALTER TABLE t ADD late int DEFAULT 5; CREATE VIEW v AS SELECT n, late FROM t;
                CREATE POLICY p ON t USING (n > 1); ALTER TABLE t ENABLE ROW LEVEL SECURITY
                """);
        db.execute("CREATE ROLE ada; GRANT SELECT ON t TO ada");

        db.execute("ALTER TABLE t SET (" + options + ")");
        writer.execute("INSERT INTO t (n) VALUES (3)");
        db.execute("ALTER TABLE t SET (replication = 'raft')");

        assertThat(db.rows("SELECT * FROM v ORDER BY n")).containsExactly("1|5", "2|5", "3|5");
        assertThat(db.rows("SET ROLE ada; SELECT count(*) FROM t")).containsExactly("2");
        assertThat(db.outcome("ALTER TABLE t SET (shards = 2)")).isEqualTo("42501");
        assertThat(db.store().keyspaces()).allMatch(each -> each.transactional());
    }

    @Test
    void earlierWritesOfTheSameMessageAreKept() {
        db.execute("CREATE TABLE t (id int PRIMARY KEY)");

        db.execute(
                "INSERT INTO t VALUES (1); ALTER TABLE t SET (shards = 2); INSERT INTO t VALUES (2)");

        assertThat(writer.rows("TABLE t")).containsExactly("1", "2");
    }

    @Test
    void aLongKeyIsFoundAfterwardsOrPreventsTheConversion() {
        db.execute("CREATE TABLE t (k text PRIMARY KEY); INSERT INTO t VALUES (repeat('k', 5000))");
        assertThat(db.outcome("ALTER TABLE t SET (replication = 'quorum', conflict = 'lww')"))
                .isEqualTo("54000");
        assertThat(db.outcome("ALTER TABLE t SET (partitioning = 'directory')")).isEqualTo("54000");
        db.execute("ALTER TABLE t SET (shards = 4)");
        db.execute("CREATE TABLE c (k text REFERENCES t); INSERT INTO c TABLE t");
        assertThat(db.rows("CHECK DATABASE")).isEmpty();
    }
}
