package io.capstan.sqlsim;

import io.capstan.sqlsim.process.SqlConnection;
import io.capstan.sqlsim.process.SqlProcess;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;

/// A database that continues on every side. Its table `t` has the rows 1 and 2.
abstract class TentativeCases extends AvailableCases {
    @BeforeEach
    void prepareSides() {
        for (SqlConnection each : List.of(here, there)) each.process().keepSide();
        run(
                here,
                "create table t (id serial primary key, name text unique, n int, note text, seen int)",
                "insert into t (name, n, seen) values ('a', 10, 0), ('b', 10, 0)",
                "alter database capstan set capstan.stamps = seen",
                "alter database capstan set capstan.on_partition = 'continue'");
    }

    /// Until node 1 commits tentatively.
    @Override
    void cut() {
        pass(2);
        cutNow();
        pass(14);
    }

    /// Until it has replayed.
    @Override
    void heal() {
        world.network().heal();
        pass(8);
    }

    /// Replaces the session on node 1.
    void logIn(String user) {
        pass(2);
        SqlProcess process = here.process();
        here = on(process, () -> new SqlConnection(process, user, "capstan", 9, false, _ -> {}));
    }

    /// The causes of the held transactions.
    String held() {
        return rows(there, "select cause from capstan_tentative order by id");
    }
}
