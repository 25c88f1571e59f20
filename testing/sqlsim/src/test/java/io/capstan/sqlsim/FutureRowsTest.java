package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// The clock of a node leaps ahead while no peer can object.
@Tag("slow")
class FutureRowsTest extends AvailableCases {
    @Test
    void onlyTheStatementsThatMeetItsRowFail() {
        create(
                "a int",
                "",
                "create table stock (id int primary key)",
                "insert into t values (1, 0)");
        cut();
        world.node(1).clock().setOffset(7_200_000);
        pass(15);
        run(here, "update t set a = 1 where id = 1");
        world.node(1).switchOff();
        world.node(1).clock().setOffset(0);
        pass(1);
        world.node(1).switchOn();
        heal();
        pass(5);

        assertThatThrownBy(() -> run(there, "table t")).hasMessageContaining("ahead");
        run(there, "insert into stock values (1)", "insert into t select generate_series(2, 9)");
        assertThat(rows(there, "select id from t where id in (2, 3, 4, 5, 6, 7) order by id"))
                .isEqualTo("2 3 4 5 6 7");
    }
}
