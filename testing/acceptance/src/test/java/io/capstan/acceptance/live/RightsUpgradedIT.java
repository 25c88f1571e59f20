package io.capstan.acceptance.live;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.acceptance.process.ClusterNode;
import io.capstan.acceptance.process.Release;
import io.capstan.acceptance.process.SqlLogin;
import io.capstan.acceptance.process.SqlSession;
import org.junit.jupiter.api.BeforeAll;

/// The users of a secure cluster of release 0.4 rely on each of its wider access rules. Their
/// statements keep working, and what is new gets today's rules.
final class RightsUpgradedIT extends LiveFixture {
    private static final String START_SAGA =
            "select capstan_start_saga('once', '{name: count, steps: [{name: one, sql: insert into runs default values}]}')";

    @BeforeAll
    void createTheApplication() {
        useRelease(Release.V0_4);
        cluster.useCertificates("ann", "bob", "deputy", "heir");
        found(3);
        n1.sql()
                .run(
                        """
                        create user ann; create user bob; create role boss superuser;
                        create user deputy in role boss; create user heir in role root;
                        create schema shop; create table shop.items as select 'apples' name;
                        create view shown as table shop.items;
                        create table orders (id serial, item text);
                        grant select, insert, update, delete on orders to ann;
                        create function pg_size_pretty(numeric) returns text return 'mine';
                        create domain xml as int;
                        create table pg_stat_wal as select 'own' note;
                        grant select on shop.items, shown, public.pg_stat_wal to ann;
                        create table guarded as select 'hidden' v;
                        alter table guarded enable row level security, force row level security;
                        create table runs ()
                        """);
        assertThat(n1.sql().run(START_SAGA)).contains("once");
        assertEarlierRulesHold(n1.sql());
        capstan.of(Release.V0_4).succeeds("backup create --table sql.capstan", file("backups"));
    }

    private static void assertApplicationWorks(SqlLogin root) {
        try (SqlSession ann = root.as("ann").open()) {
            assertThat(ann.run("table shop.items")).isEqualTo("apples");
            assertThat(ann.run("insert into orders (item) values ('pears') returning item"))
                    .isEqualTo("pears");
            ann.run("select setval('orders_id_seq', nextval('orders_id_seq'))");
            assertThat(ann.run("select pg_size_pretty(1.0), 7::xml + 1, note from pg_stat_wal"))
                    .isEqualTo("mine|8|own");
            assertThat(root.as("deputy").run("table guarded")).isEqualTo("hidden");
            assertThat(root.as("heir").run("table guarded")).isEqualTo("hidden");
            assertThat(ann.run("select * from shop.items as of system time '-10 ms'"))
                    .isEqualTo("apples");
        }
    }

    private static void assertEarlierRulesHold(SqlLogin root) {
        assertApplicationWorks(root);
        assertThat(root.open().noticesOf("alter table orders owner to nobody"))
                .contains("the owner stays");
        SqlLogin ann = root.as("ann");
        assertThat(ann.run("select * from shown as of system time '-10 ms'")).isEqualTo("apples");
        String snapshot = ann.run("select pg_export_snapshot()");
        assertThat(
                        ann.run(
                                "begin isolation level repeatable read",
                                "set transaction snapshot '" + snapshot + "'",
                                "table shown"))
                .isEqualTo("apples");
    }

    @Step(1)
    void theEarlierRulesHoldOnEachUpgradedNode() {
        n1.prints("upgrade status").contains("wait for open readers (database capstan)");
        useRelease(Release.CURRENT);
        for (ClusterNode node : cluster.members()) {
            crashAndRestart(node);
            awaitLeaders();
            assertEarlierRulesHold(node.sql());
        }
    }

    @Step(2)
    void theyHoldAtTheNewVersionAndTheDoctorSaysSo() {
        n1.succeeds("upgrade finish");
        assertEarlierRulesHold(n3.sql());
        n1.prints("doctor").contains("database capstan has the wider access rules");
    }

    @Step(3)
    void aSagaOfTheEarlierReleaseIsNotStartedAgain() {
        assertThat(n3.sql().run(START_SAGA)).contains("once");
        assertThat(n3.sql().number("select count(*) from capstan_sagas")).isOne();
    }

    @Step(4)
    void laterGrantsAndSchemasKeepTheEarlierRules() {
        n3.sql().run("grant usage on schema shop to bob; grant select on orders_id_seq to bob");
        assertEarlierRulesHold(n3.sql());
        n3.sql()
                .run(
                        "create schema later; create table later.t as select 'plums' v; grant select on later.t to ann");
        assertThat(n3.sql().as("ann").run("table later.t")).isEqualTo("plums");
    }

    @Step(5)
    void aRestoredBackupHasThemUntilTheyAreSwitchedOff() {
        n1.succeeds(
                "backup restore --table sql.capstan --rename sql.capstan=sql.restored",
                file("backups"));
        SqlLogin restored = n3.sql().in("restored");
        assertEarlierRulesHold(restored);
        restored.run("alter database restored set capstan.earlier_rules = off");
        assertApplicationWorks(restored);
        restored.fails("alter table orders owner to nobody").contains("does not exist");
    }

    @Step(6)
    void aNewDatabaseHasTodaysRules() {
        n3.sql().run("create database fresh");
        SqlLogin fresh = n3.sql().in("fresh");
        fresh.run(
                "create schema shop; create table shop.items (); grant select on shop.items to ann",
                "create table cards as select 'number' v");
        fresh.as("ann").fails("table shop.items").contains("permission denied for schema");
        String before = fresh.run("select resolved from capstan_changes('cards', 'now')");
        fresh.run("update cards set v = 'masked'; grant select on cards to ann");
        n1.as("ann").succeeds("feed cards --database fresh --scan --until now").contains("masked");
        n1.as("ann")
                .fails("feed cards --database fresh --until now --from", before)
                .contains("ever since");
        assertNoDefectIsLogged();
    }
}
