package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.client.net.ClusterPlacements;
import io.capstan.sql.api.SilentClient;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What the new tables and the dumps of a database make of its placement.
@Tag("slow")
class PlacedDatabaseTest extends RegionCases {
    private static final String ALL = "region=r1,region=r2,region=r3";

    @Test
    void aTableInheritsThePlacementAndADumpNamesWhatItLacks() {
        on(
                central.process(),
                () -> {
                    new ClusterPlacements(central.process().client())
                            .place("sql.capstan", new TreeMap<>(Map.of("placement", ALL)));
                    central.process().client().createTable("kv", Map.of("shards", "1"));
                    return true;
                });
        for (String policy : List.of("shards = 1", "replicas = 1", "partitioning = directory")) {
            run(
                    central,
                    "DROP TABLE IF EXISTS t",
                    "CREATE TABLE t (id int PRIMARY KEY) WITH (" + policy + ")");
            assertThat(text(central, "SELECT reloptions::text FROM pg_class WHERE relname = 't'"))
                    .contains("placement=" + ALL);
        }

        List<String> warnings = new ArrayList<>();
        run(central, "ALTER DATABASE capstan SET application_name = pg_dump");
        on(
                central.process(),
                () ->
                        central.process()
                                .open(
                                        "capstan",
                                        new SilentClient(
                                                () -> false,
                                                notice -> warnings.add(notice.message()))));
        assertThat(warnings)
                .hasSize(2)
                .asString()
                .contains("key-value table \"kv\"", "placement of database");
    }
}
