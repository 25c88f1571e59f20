package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.core.locality.Locality;
import io.capstan.core.wire.WireReader;
import io.capstan.sql.error.SqlException;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.StringJoiner;
import org.junit.jupiter.api.BeforeEach;

/// A table `t` with two rows, a publication `p` for all tables, and a slot `s` that reads it.
@SuppressWarnings("NullAway.Init")
abstract class SlotCases extends SimulatedSqlCases {
    SqlConnection sql;

    @Override
    @BeforeEach
    void startWorld() {
        world.setLocalities(place -> new Locality("", "z" + place));
        super.startWorld();
    }

    @BeforeEach
    void createSlot() {
        sql = connect(1);
        execute(
                "create table t (id int primary key, name text unique, n int)",
                "insert into t values (1, 'a', 10), (2, 'b', 20)",
                "create publication p for all tables",
                "select pg_create_logical_replication_slot('s', 'pgoutput')");
    }

    List<List<String>> execute(String... statements) {
        List<List<String>> rows = List.of();
        for (String statement : statements)
            rows = on(sql.process(), () -> sql.execute(statement)).rows();
        return rows;
    }

    void commit(String... statements) {
        execute("begin");
        execute(statements);
        execute("commit");
    }

    void assertFails(String statement, String state) {
        assertThatThrownBy(() -> execute(statement))
                .isInstanceOfSatisfying(
                        SqlException.class,
                        failure ->
                                assertThat(failure.code())
                                        .as(failure.getMessage())
                                        .isEqualTo(state));
    }

    static String call(String verb) {
        return "pg_logical_slot_"
                + verb
                + "_binary_changes('s', null, null, 'proto_version', '1', 'publication_names', 'p')";
    }

    /// Such as `U 1,a,11`, where `-` is null.
    List<String> changes() {
        List<String> changes = new ArrayList<>();
        for (List<String> row : execute("select encode(data, 'hex') from " + call("get"))) {
            var in = new WireReader(Bytes.wrap(HexFormat.of().parseHex(row.getFirst())));
            char kind = (char) in.u8();
            if (kind == 'T') changes.add("T " + in.i32() + (in.u8() == 2 ? " restart" : ""));
            else if ("IUD".indexOf(kind) >= 0) changes.add(kind + " " + tuples(in));
        }
        return changes;
    }

    private static String tuples(WireReader in) {
        var _ = in.i32();
        var tuples = new StringJoiner(" to ");
        while (in.remaining() > 0) {
            var values = new StringJoiner(",");
            for (int left = in.raw(3).at(2); left > 0; left--)
                values.add(in.u8() == 'n' ? "-" : in.raw(in.i32()).utf8());
            tuples.add(values.toString());
        }
        return tuples.toString();
    }
}
