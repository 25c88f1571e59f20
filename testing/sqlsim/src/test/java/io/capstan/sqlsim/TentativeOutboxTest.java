package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What a replication slot gets of a tentative transaction.
@Tag("slow")
class TentativeOutboxTest extends TentativeCases {
    @Test
    void aRowThatItInsertsAndDeletesArrivesWithItsReplay() {
        run(
                there,
                "create publication p for table t",
                "select count(*) from pg_create_logical_replication_slot('s', 'pgoutput')");
        cut();
        run(here, "begin", "insert into t (id) values (9)", "delete from t where id = 9", "commit");
        heal();

        String kinds =
                "select string_agg(chr(get_byte(data, 0)), '') from "
                        + "pg_logical_slot_get_binary_changes('s', null, null, 'proto_version', '1', 'publication_names', 'p')";
        assertThat(rows(there, kinds)).isEqualTo("BRIDC");
    }
}
