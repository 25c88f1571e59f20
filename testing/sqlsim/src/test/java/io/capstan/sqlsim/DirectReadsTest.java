package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Queries that run with one read, and without a transaction. Each is prepared, and has run before.
class DirectReadsTest extends SimulatedSqlCases {
    private static final String BY_KEY = "select v from t where id = $1";
    private static final String BY_INDEX = "select v from t where k = $1 order by v";

    private SqlConnection reader;
    private SqlConnection other;

    @BeforeEach
    void readOnce() {
        other = connect(2);
        run(
                other,
                "create table t (id bigint primary key, k bigint, v int)",
                "create index on t (k)",
                "insert into t values (1, 1, 10), (2, 1, 20)",
                "create role guest",
                "grant select on t to guest");
        SqlProcess process = connect(1).process();
        reader =
                on(
                        process,
                        () ->
                                new SqlConnection(process, "capstan", 9, true, _ -> {})
                                        .offeringOnLoop());
        run(reader, "set role guest");
        assertThat(query(BY_KEY)).containsExactly(10L);
        assertThat(query(BY_INDEX)).containsExactly(10L, 20L);
    }

    @Test
    void aQuerySeesATruncationThroughAnotherNode() {
        run(other, "truncate t");
        assertThat(query(BY_KEY)).isEmpty();
    }

    @Test
    void aQueryFindsRowsThatHaveLeftTheShardOfTheirIndex() {
        run(other, "alter table t split at values (2)", "update t set v = v + 1");
        assertThat(query(BY_INDEX)).containsExactly(11L, 21L);
    }

    @Test
    void aQueryFollowsRolesPoliciesAndPrivileges() {
        run(
                reader,
                "reset role",
                "alter table t enable row level security",
                "create policy small on t using (v < 15)");
        assertThat(query(BY_INDEX)).containsExactly(10L, 20L);
        run(reader, "set role guest");
        assertThat(query(BY_INDEX)).containsExactly(10L);
        run(
                reader,
                "reset role",
                "alter table t disable row level security",
                "revoke select on t from guest");
        assertThat(query(BY_KEY)).containsExactly(10L);
        run(reader, "set role guest");
        assertThatThrownBy(() -> query(BY_KEY)).hasMessageContaining("permission denied");
    }

    @Test
    void aHashedTableIsReadUnderTheLeaseAndFollowsItsChanges() {
        String sql = "select v from h where id = $1";
        run(
                other,
                "create table h (id bigint primary key, v int) with (shards = 4)",
                "insert into h values (1, 10), (2, 20)",
                "grant select on h to guest");
        pass(1);
        for (int demand = 0; demand < 5; demand++) assertThat(query(sql)).containsExactly(10L);
        pass(1);
        run(other, "update h set v = v + 1");
        assertThat(query(sql)).containsExactly(11L);
        assertThat(query("select v from h where id in ($1, 2) order by v"))
                .containsExactly(11L, 21L);
        run(other, "truncate h");
        assertThat(query(sql)).isEmpty();
    }

    @Test
    void anErrorOnTheEmptyTableIsNotReported() {
        assertThat(query("select 2 / count(*) from t where k = $1")).containsExactly(1L);
    }

    @Test
    @Tag("slow")
    void eachRunGetsAPlanThatFitsItsValues() {
        String sql = "select v from t where id = 1 and $1 = 1 or id = 2 and $1 = 2";
        for (long id : List.of(1L, 1L, 2L, 2L, 1L, 2L))
            assertThat(on(reader.process(), () -> reader.execute(sql, id)).numbers())
                    .containsExactly(10 * id);
    }

    private List<Long> query(String sql) {
        return on(reader.process(), () -> reader.execute(sql, 1L)).numbers();
    }
}
