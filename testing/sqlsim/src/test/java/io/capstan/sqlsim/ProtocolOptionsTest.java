package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sqlsim.process.SqlConnection;
import org.junit.jupiter.api.Test;

class ProtocolOptionsTest extends SimulatedSqlCases {
    /// With `phase_one_quorum=3` alone, a dump would create a table whose leader acknowledges
    /// alone.
    @Test
    void anAlteredTableNamesTheDefaultsThatItsOptionsNoLongerImply() {
        SqlConnection sql = connect(1);
        run(
                sql,
                "create table t (id int primary key) with (replication = 'paxos', phase_one_quorum = 2, shards = 1)",
                "alter table t set (phase_one_quorum = 3)");

        assertThat(
                        run(
                                sql,
                                "select count(*) from pg_class where 'phase_two_quorum=majority' = any (reloptions)"))
                .containsExactly(1L);
    }
}
