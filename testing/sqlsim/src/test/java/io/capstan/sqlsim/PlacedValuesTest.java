package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sim.disk.SimDisk;
import io.capstan.sql.table.transaction.Database;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Searches the disks of all regions for the values of tables that are placed in `r2`.
@Tag("slow")
class PlacedValuesTest extends RegionCases {
    private static final String PLACED = "placement = 'region=r2', replicas = 1";
    private static final String AVAILABLE = "replication = multi_primary";

    private List<Integer> placesWith(String value) {
        pass(2);
        return IntStream.rangeClosed(1, 3)
                .filter(place -> hasOnDisk(place, value))
                .boxed()
                .toList();
    }

    private boolean hasOnDisk(int place, String value) {
        SimDisk disk = world.node(place).devices().disk();
        return disk.files().stream()
                .map(file -> disk.read(file, 0, (int) disk.size(file)).toArray())
                .anyMatch(bytes -> new String(bytes, StandardCharsets.ISO_8859_1).contains(value));
    }

    private void updateStatistics() {
        on(
                central.process(),
                () -> {
                    central.process().updateStatistics(new Database.LockTimeout(1_000));
                    return true;
                });
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ", shards = 2", ", partitioning = directory", ", " + AVAILABLE})
    void noStatementStoresAValueElsewhere(String options) {
        run(
                central,
                "create table t (id int primary key, a text) with (" + PLACED + options + ")",
                "create table anywhere (id int primary key) with (shards = 1"
                        + options.replace(", shards = 2", "")
                        + ")",
                "create index on t (a)",
                "insert into t select g, 'secret' || g % 70 from generate_series(1, 100) g",
                "update t set a = 'secret' where id < 9",
                "begin",
                "insert into anywhere values (1)",
                "insert into t values (0, repeat('secret', 600))",
                "commit");
        updateStatistics();
        run(central, "analyze t");

        assertThat(placesWith("secret")).containsExactly(2);
        assertThat(run(central, "select count(n_distinct) from pg_stats where tablename = 't'"))
                .containsExactly(2L);
    }

    @Test
    void aTableThatGetsAPlacementLosesTheValuesOfItsStatistics() {
        String lists = "select count(histogram_bounds) from pg_stats where tablename = 't'";
        run(
                central,
                "create table t (id int primary key) with (shards = 1, replicas = 1, autovacuum_enabled = false)",
                "insert into t select generate_series(1, 9)",
                "analyze t");
        assertThat(run(central, lists)).containsExactly(1L);
        run(central, "alter table t set (placement = 'region=r2')");
        updateStatistics();

        assertThat(run(central, lists)).containsExactly(0L);
    }

    @Test
    void anAvailableTableWarnsOfWhatItsPlacementDoesNotBind() {
        List<String> notices = new ArrayList<>();
        central.onNotice(notice -> notices.add(notice.message()));
        run(
                central,
                "create table c (id int primary key, a text unique) with (" + PLACED + ")",
                "create table t (id int primary key, a text) with ("
                        + PLACED
                        + ", "
                        + AVAILABLE
                        + ")",
                "alter table t add unique (a)");

        assertThat(notices)
                .filteredOn(text -> text.contains("outside its placement"))
                .satisfiesExactly(
                        first ->
                                assertThat(first).contains("if their transaction needs a majority"),
                        second -> assertThat(second).contains("has a unique key"));
    }
}
