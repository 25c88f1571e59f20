package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.locality.Locality;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Each node is a region, and the table `u` lies in the one that is cut off.
@Tag("slow")
class RegionalSideTest extends TentativeCases {
    @Override
    void startWorld() {
        world.setLocalities(place -> new Locality("r" + place, ""));
        super.startWorld();
    }

    private void createRegional(String moreOptions) {
        run(
                here,
                "create table u (id int primary key, name text unique, n int) with (placement = 'region=r1', replicas = 1"
                        + moreOptions
                        + ")",
                "insert into u values (1, 'a', 0)");
        pass(1);
        run(here, "table u");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                ", shards = 2",
                ", partitioning = 'directory'",
                ", on_partition = 'refuse'"
            })
    void aRegionKeepsWhatItCommittedBeforeItBecameTentative(String options) {
        createRegional(options);
        pass(2);
        cutNow();
        pass(3);
        run(here, "update u set n = 1");
        pass(12);

        assertThat(rows(here, "select n, capstan_is_tentative()::int from u")).isEqualTo("1|1");
        run(here, "update u set n = 0", "insert into u values (2, 'b', 2)");
        heal();
        assertEverywhere("select n from u order by id", "0 2");
        assertThat(held()).isEmpty();
    }

    @Test
    void aRegionalTableDoesNotKeepOtherRegionsFromBecomingSides() {
        createRegional("");
        var _ = rows(there, "select capstan_remove_side('region=r2')");
        run(there, "alter database capstan set capstan.on_partition = 'continue'");

        assertThat(rows(there, "select state from capstan_sides where side = 'region=r2'"))
                .isEqualTo("incomplete");
    }

    @Test
    void tentativeAndOrdinarySessionsShareARegionalTable() {
        createRegional("");
        cut();
        run(here, "set capstan.tentative = refuse", "update u set n = n + 1");
        run(here, "reset capstan.tentative", "update u set n = n + 10, id = 2");
        run(here, "begin isolation level serializable", "update u set n = n + 100", "commit");
        assertFails("23505", "insert into u values (3, 'a', 0)");
        run(here, "set capstan.tentative = refuse");

        assertThat(rows(here, "select id, n from u")).isEqualTo("2|111");
    }

    @Test
    void noTransactionMixesTheRegionsTablesWithThoseOfTheSnapshot() {
        createRegional("");
        cut();

        assertFails("57P03", "select count(*) from t, u");
        assertFails("57P03", "begin", "delete from t", "delete from u");
        assertFails("57P03", "begin", "delete from u", "delete from t");
        assertFails("57P03", "begin", "delete from u", "notify changes", "commit");
        run(here, "delete from t where id = 1");
        heal();
        assertEverywhere("select count(*) from t, u", "1");
    }

    @Test
    void aTableThatSomeSidesLackWarnsOfThem() {
        List<String> notices = new ArrayList<>();
        here.onNotice(notice -> notices.add(notice.message()));
        createRegional("");
        run(
                here,
                "create table v (id int primary key) with (shards = 1, replicas = 1, placement = 'region=r1')",
                "alter table v set (placement = 'region=r2')",
                "create table everywhere (id int primary key) with (shards = 1)");

        assertThat(notices)
                .filteredOn(text -> text.contains("lack replicas"))
                .hasSize(3)
                .satisfies(
                        all -> assertThat(all.getFirst()).endsWith(": region=r2, region=r3"),
                        all -> assertThat(all.getLast()).contains("region=r1"));
    }

    @Test
    void aTableThatOnlyPrefersTheRegionIsTentative() {
        run(here, "create table u (id int primary key) with (leader_preference = 'region=r1')");
        apart("insert into u select id from t", "insert into u values (3)");

        assertEverywhere("select count(*) from u", "3");
    }
}
