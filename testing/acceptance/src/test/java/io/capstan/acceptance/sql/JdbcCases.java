package io.capstan.acceptance.sql;

import static io.capstan.acceptance.sql.SqlCluster.column;
import static io.capstan.acceptance.sql.SqlCluster.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import com.zaxxer.hikari.HikariDataSource;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigDecimal;
import java.sql.Connection;
import java.sql.DatabaseMetaData;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.postgresql.PGConnection;

/// pgjdbc, alone and behind HikariCP.
abstract class JdbcCases {
    /// After five runs the driver names a statement and asks for binary results.
    private static final int RUNS_UNTIL_BINARY = 7;

    private final SqlCluster cluster;
    private Connection connection;

    JdbcCases(SqlCluster cluster) {
        this.cluster = cluster;
    }

    @BeforeEach
    void connect() throws SQLException {
        connection = cluster.connect(1);
        run(
                connection,
                "drop table if exists item; create table item (id serial primary key, n int)");
    }

    @AfterEach
    void disconnect() throws SQLException {
        connection.close();
    }

    @Test
    void valuesComeBackUnchangedAsTextAndInBinary() throws SQLException {
        List<Object> values =
                List.of(
                        (short) -1,
                        2,
                        3L << 40,
                        new BigDecimal("-12345.06700"),
                        1.5f,
                        1e-300,
                        "größe 😀",
                        true,
                        LocalDate.of(1999, 12, 31),
                        LocalTime.of(1, 2, 3, 4000),
                        LocalDateTime.of(2024, 2, 29, 1, 2),
                        OffsetDateTime.parse("2024-01-01T10:00Z"),
                        new UUID(1, -2));
        for (Object value : values)
            try (var select =
                    connection.prepareStatement(
                            "select ?, ?::bytea, ?::int[] as "
                                    + value.getClass().getSimpleName())) {
                select.setObject(1, value);
                select.setBytes(2, new byte[] {0, -1});
                select.setObject(3, new int[] {4, 5});
                for (int i = 0; i < RUNS_UNTIL_BINARY; i++) {
                    ResultSet row = select.executeQuery();
                    assertThat(row.next()).isTrue();
                    assertThat((Object) row.getObject(1, value.getClass())).isEqualTo(value);
                    assertThat(row.getBytes(2)).containsExactly(0, -1);
                    assertThat(row.getArray(3).getArray()).isEqualTo(new Integer[] {4, 5});
                }
            }
    }

    @Test
    void aBatchReturnsItsGeneratedKeys() throws SQLException {
        try (var insert =
                connection.prepareStatement(
                        "insert into item (n) values (?)", Statement.RETURN_GENERATED_KEYS)) {
            for (int n = 0; n < 3; n++) {
                insert.setInt(1, n);
                insert.addBatch();
            }
            assertThat(insert.executeBatch()).containsExactly(1, 1, 1);
            assertThat(column(insert.getGeneratedKeys(), 1)).isEqualTo("1,2,3");
        }
    }

    @Test
    void aCursorDoesNotSeeWhatItsTransactionWritesLater() throws SQLException {
        run(connection, "insert into item select g, 1 from generate_series(1, 3000) g");
        connection.setAutoCommit(false);
        try (var select = connection.prepareStatement("select n from item")) {
            select.setFetchSize(100);
            ResultSet rows = select.executeQuery();
            run(connection, "update item set n = 2 where id = 3000");
            assertThat(column(rows, 1)).isEqualTo("1,".repeat(2999) + "1");
        }
        connection.commit();
    }

    @Test
    void aQueryLocksOnlyTheRowsThatWereFetched() throws SQLException {
        run(connection, "insert into item select g, 1 from generate_series(1, 5) g");
        connection.setAutoCommit(false);
        String sql = "select id from item order by id for update skip locked";
        try (var select = connection.prepareStatement(sql);
                Connection other = cluster.connect(2);
                var rest = other.prepareStatement(sql)) {
            select.setFetchSize(2);
            ResultSet rows = select.executeQuery();
            assertThat(column(rest.executeQuery(), 1)).isEqualTo("3,4,5");
            assertThat(column(rows, 1)).isEqualTo("1,2,3,4,5");
        }
        connection.commit();
    }

    @Test
    void aSavepointRecoversFromAnError() throws SQLException {
        connection.setAutoCommit(false);
        run(connection, "insert into item values (1, 1)");
        var savepoint = connection.setSavepoint("before");
        assertThat(stateOf(connection, "insert into item values (2, 2), (1, 1)"))
                .isEqualTo("23505");
        connection.rollback(savepoint);
        connection.commit();
        assertThat(run(connection, "select id from item")).isEqualTo("1");
    }

    @Test
    void aPreparedStatementFollowsASchemaChangeOnAnotherNode() throws SQLException {
        try (var select = connection.prepareStatement("select * from item");
                Connection other = cluster.connect(2)) {
            for (int i = 0; i < RUNS_UNTIL_BINARY; i++) select.execute();
            run(other, "alter table item add name text; insert into item values (1, 1, 'new')");
            assertThat(column(select.executeQuery(), 3)).isEqualTo("new");
        }
    }

    @Test
    void aWaitForALockEndsAsTheClientChose() throws SQLException {
        run(connection, "insert into item values (1, 0), (2, 0)");
        run(connection, "begin; update item set n = 1 where id = 1");
        try (Connection other = cluster.connect(2)) {
            assertThat(run(other, "select id from item for update skip locked")).isEqualTo("2");
            assertThat(stateOf(other, "select id from item for update nowait")).isEqualTo("55P03");
            assertThat(stateOf(other, "set lock_timeout = 50; delete from item"))
                    .isEqualTo("55P03");
            assertThat(stateOf(other, "set statement_timeout = 50; delete from item"))
                    .isEqualTo("57014");
            run(connection, "commit");
            assertThat(run(other, "delete from item where id = 1 returning n")).isEqualTo("1");
        }
    }

    @Test
    void binaryCopyReadsWhatItWrote() throws SQLException, IOException {
        run(connection, "insert into item values (1, 5), (2, null)");
        var copy = connection.unwrap(PGConnection.class).getCopyAPI();
        var data = new ByteArrayOutputStream();
        copy.copyOut("copy item to stdout (format binary)", data);
        run(connection, "truncate item");
        copy.copyIn("copy item from stdin binary", new ByteArrayInputStream(data.toByteArray()));
        assertThat(run(connection, "select n from item order by id")).isEqualTo("5,null");
    }

    @Test
    void metadataDescribesTablesAndKeys() throws SQLException {
        run(connection, "create table part (id bigint primary key, parent bigint references part)");
        DatabaseMetaData metadata = connection.getMetaData();
        assertThat(
                        named(
                                metadata.getTables(null, "public", "par%", new String[] {"TABLE"}),
                                "TABLE_NAME"))
                .isEqualTo("part");
        assertThat(named(metadata.getColumns(null, null, "item", "%"), "TYPE_NAME"))
                .isEqualTo("serial,int4");
        assertThat(named(metadata.getPrimaryKeys(null, null, "part"), "COLUMN_NAME"))
                .isEqualTo("id");
        assertThat(named(metadata.getImportedKeys(null, null, "part"), "FKCOLUMN_NAME"))
                .isEqualTo("parent");
        assertThat(named(metadata.getIndexInfo(null, null, "part", false, true), "INDEX_NAME"))
                .isEqualTo("part_pkey");
        assertThat(named(metadata.getSchemas(), "TABLE_SCHEM")).contains("public");
        assertThat(named(metadata.getTypeInfo(), "TYPE_NAME")).contains("jsonb");
        try (var select = connection.prepareStatement("select id from item")) {
            assertThat(select.getMetaData().isAutoIncrement(1)).isTrue();
        }
    }

    @Test
    void aPoolLosesNoIncrement() throws Exception {
        run(connection, "insert into item values (1, 0)");
        try (var pool = new HikariDataSource();
                var threads = Executors.newFixedThreadPool(8)) {
            pool.setJdbcUrl("jdbc:" + cluster.url());
            pool.setMaximumPoolSize(4);
            pool.setTransactionIsolation("TRANSACTION_READ_COMMITTED");
            Callable<String> increment =
                    () -> {
                        try (Connection pooled = pool.getConnection()) {
                            assertThat(pooled.isValid(10)).isTrue();
                            return run(pooled, "update item set n = n + 1 where id = 1");
                        }
                    };
            for (Future<String> done : threads.invokeAll(Collections.nCopies(40, increment)))
                done.get();
        }
        assertThat(run(connection, "select n from item")).isEqualTo("40");
    }

    private static String named(ResultSet rows, String name) throws SQLException {
        return column(rows, rows.findColumn(name));
    }

    private static String stateOf(Connection connection, String sql) {
        return catchThrowableOfType(SQLException.class, () -> run(connection, sql)).getSQLState();
    }
}
