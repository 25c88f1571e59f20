package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.capstan.client.net.ClusterPlacements;
import io.capstan.core.locality.Locality;
import io.capstan.sim.fault.FaultKind;
import io.capstan.sql.error.SqlException;
import io.capstan.sqlsim.process.SqlConnection;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;

/// Three regions `r1` to `r3` of one node each. The leader of the catalog is in `r1`.
abstract class RegionCases extends SimulatedSqlCases {
    SqlConnection central;

    @Override
    void startWorld() {
        world.setLocalities(place -> new Locality("r" + place, ""));
        super.startWorld();
    }

    @BeforeEach
    void placeCatalog() {
        central = connect(1);
        on(
                central.process(),
                () -> {
                    new ClusterPlacements(central.process().client())
                            .place(
                                    "sql.capstan",
                                    new TreeMap<>(Map.of("leader_preference", "region=r1")));
                    return true;
                });
    }

    void cutOff(int place) {
        for (int other = 1; other <= 3; other++) {
            if (other == place) continue;
            world.network().cut(place, other, FaultKind.PARTITION);
            world.network().cut(other, place, FaultKind.PARTITION);
        }
    }

    void delayAll(long millis) {
        for (int from = 1; from <= 3; from++)
            for (int to = 1; to <= 3; to++)
                if (from != to) world.network().addDelay(from, to, millis * 1_000_000);
    }

    SqlConnection connectBeside(SqlConnection other) {
        return on(
                other.process(),
                () ->
                        new SqlConnection(other.process(), "capstan", 9, true, _ -> {})
                                .offeringOnLoop());
    }

    long millisOf(Runnable work) {
        long start = world.now();
        work.run();
        return (world.now() - start) / 1_000_000;
    }

    String text(SqlConnection connection, String sql) {
        return on(
                connection.process(),
                () -> String.join(" ", connection.execute(sql).rows().getFirst()));
    }

    /// The SQLSTATE and the message.
    String failure(SqlConnection connection, String... statements) {
        SqlException error =
                catchThrowableOfType(SqlException.class, () -> run(connection, statements));
        return error == null ? "none" : error.state().code() + " " + error.getMessage();
    }
}
