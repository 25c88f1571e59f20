package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.sql.api.OpenSessionRequest;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.store.KvException;
import io.capstan.sql.table.transaction.CatalogCache;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.StoredRoles;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

class StoredSettingsTest {
    private static final String LISTING =
            """
            select datname, rolname, setconfig from pg_db_role_setting
            left join pg_database d on d.oid = setdatabase left join pg_roles r on r.oid = setrole
            order by 1, 2
            """;

    private final TestDatabase db = new TestDatabase();

    private String inNewSession(String setting) {
        return db.connect().rows("show " + setting).getFirst();
    }

    @Test
    void theMoreSpecificSettingWinsWhateverTheOrder() {
        List<String> targets =
                List.of(
                        "role capstan in database capstan",
                        "user current_user",
                        "database capstan",
                        "role all");
        for (int i = 0; i < targets.size(); i++)
            db.execute("alter " + targets.get(i) + " set lock_timeout = " + (i + 1));
        for (int i = 0; i < targets.size(); i++) {
            assertThat(inNewSession("lock_timeout")).isEqualTo((i + 1) + "ms");
            db.execute("alter " + targets.get(i) + " reset lock_timeout");
        }
        assertThat(inNewSession("lock_timeout")).isEqualTo("0");
        assertThat(db.rows(LISTING)).isEmpty();
    }

    @Test
    void otherRolesOtherDatabasesAndOpenSessionsAreNotAffected() {
        db.execute("alter role bob set work_mem = '1MB'; alter database postgres set jit = on");
        db.execute("alter database capstan set search_path = a, \"B\"");
        assertThat(db.rows("show search_path")).containsExactly("\"$user\", public");
        assertThat(inNewSession("search_path")).isEqualTo("a, \"B\"");
        assertThat(inNewSession("work_mem") + inNewSession("jit")).isEqualTo("4MBoff");
    }

    @Test
    void theClientsParametersWinAndStoredOnesAreReportedToIt() {
        db.execute("alter database capstan set time zone 'asia/tokyo'");
        db.execute("alter database capstan set application_name to stored");
        var client = new TestClient();
        var request =
                new OpenSessionRequest("ann", "capstan", Map.of("application_name", "own"), 9);
        db.engine().open(request, client).close();
        assertThat(client.parameters)
                .containsEntry("TimeZone", "Asia/Tokyo")
                .containsEntry("application_name", "own");
    }

    @Test
    void resetReturnsToTheStoredValue() {
        db.execute("alter database capstan set default_transaction_isolation = 'serializable'");
        TestDatabase session = db.connect();
        for (String reset : List.of("reset default_transaction_isolation", "discard all")) {
            assertThat(session.rows("show transaction_isolation")).containsExactly("serializable");
            session.execute("set default_transaction_isolation = 'read committed'");
            session.execute(reset);
        }
        assertThat(session.rows("show transaction_isolation")).containsExactly("serializable");
    }

    @Test
    void theCatalogListsThemAsPostgresDoes() {
        db.execute(
                """
                set app.tenant = 7;
                alter role bob set timezone = utc; alter role bob set app.tenant from current;
                alter role bob set TimeZone to 'CET'; alter role ann in database capstan set jit = 1;
                alter database capstan set work_mem = 100; alter database capstan set jit = off;
                alter database capstan set jit to default
                """);
        assertThat(db.rows(LISTING))
                .containsExactly(
                        "capstan|ann|{jit=1}",
                        "capstan|NULL|{work_mem=100}",
                        "NULL|bob|{TimeZone=CET,app.tenant=7}");
        assertThat(db.rows("select rolconfig from pg_roles where rolname = 'bob'"))
                .containsExactly("{TimeZone=CET,app.tenant=7}");
        db.execute("alter role bob reset all; alter database capstan reset all");
        assertThat(db.rows(LISTING)).containsExactly("capstan|ann|{jit=1}");
    }

    @Test
    void aRollbackUndoesThem() {
        db.execute("begin; alter database capstan set jit = on");
        assertThat(db.rows(LISTING)).hasSize(1);
        db.execute("rollback");
        assertThat(inNewSession("jit")).isEqualTo("off");
    }

    @Test
    void theyFollowTheirDatabaseToANewName() {
        db.execute("create database shop");
        db.execute("alter database shop set jit = on");
        db.execute("alter database shop rename to store");
        db.execute("create database shop");
        assertThat(db.connect("store").rows("show jit")).containsExactly("on");
        assertThat(db.connect("shop").rows("show jit")).containsExactly("off");
    }

    @Test
    void theyVanishWithTheirDatabase() {
        db.execute("create database shop");
        db.execute(
                "alter database shop set jit = on; alter role ann in database shop set jit = on");
        db.execute("drop database shop");
        db.execute("create database shop");
        assertThat(db.rows(LISTING)).isEmpty();
    }

    @Test
    void aNodeThatHasNeverReadThemRefusesLogins() {
        db.store().setReplicasAnswer(false);
        assertThatThrownBy(db::connect)
                .isInstanceOfSatisfying(
                        SqlException.class,
                        error -> assertThat(error.state().code()).isEqualTo("57P03"));
    }

    @Test
    void rolesThatWereNeverReadMakeNobodyASuperuser() {
        db.execute("create user ann");
        var roles = new StoredRoles(Supplier::get);
        db.store().setReplicasAnswer(false);
        assertThatThrownBy(() -> roles.forLogin(database(), db.store().keyspaces()))
                .isInstanceOf(KvException.class);
    }

    private Database database() {
        return new Database(
                db.store(), "capstan", new CatalogCache(), new Database.LockTimeout(1), () -> 1);
    }

    @Test
    void aStaleReplicaBringsNewerRolesButNeverOlderOnes() {
        db.execute("create user ann");
        var roles = new StoredRoles(Supplier::get);
        assertThat(roles.newest(database()).user("ann")).isPresent();
        db.execute("alter user ann nologin");

        db.store().loseLeaders(false);
        assertThat(roles.newest(database()).user("ann")).isEmpty();
        db.store().loseLeaders(true);
        assertThat(roles.newest(database()).user("ann")).isEmpty();
        assertThat(roles.newest(database(), List.of()).find("ann")).isPresent();
    }

    @Test
    void onlyALeaderCanTellThatARoleDoesNotExist() {
        db.connect().execute("create user ann");
        assertThat(db.outcome("set role bob")).isEqualTo("22023");
        db.connect().execute("create user bob");

        db.store().loseLeaders(true);
        assertThat(db.outcome("set role bob")).isEqualTo("57P03");
    }

    @Test
    void aStaleReplicaBringsNoOlderSettings() {
        db.execute("alter database capstan set work_mem = '5MB'");
        db.execute("alter database capstan set work_mem = '6MB'");
        assertThat(db.connectAtSameNode("capstan").rows("show work_mem")).containsExactly("6MB");
        db.store().loseLeaders(true);
        assertThat(db.connectAtSameNode("capstan").rows("show work_mem")).containsExactly("6MB");
    }

    @Test
    void aSessionEndsIfItsCopyLackedARevoke() {
        db.execute("create user ann");
        db.refreshNode();
        db.connect().execute("revoke connect on database capstan from public");
        db.store().setReplicasAnswer(false);
        TestDatabase ann = db.connectAtSameNode("ann");
        db.store().setReplicasAnswer(true);
        assertThatThrownBy(() -> ann.rows("select 1")).hasMessageContaining("outdated settings");
    }

    @Test
    void withoutAReplicaALoginGoesByTheCopyThatTheNodeKeeps() {
        db.connect()
                .execute(
                        "create user ann; create user bob; alter role ann set search_path = tenant; revoke connect on database capstan from public; grant connect on database capstan to ann");
        db.refreshNode();
        db.store().setReplicasAnswer(false);
        assertThat(db.connectAtSameNode("ann").rows("show search_path")).containsExactly("tenant");
        assertThatThrownBy(() -> db.connectAtSameNode("bob"))
                .hasMessageContaining("permission denied for database");
    }

    @Test
    void whatNoSessionCouldStartWithIsRefused() {
        assertThat(db.outcome("alter database nowhere set jit = on")).isEqualTo("3D000");
        assertThat(db.outcome("alter database capstan set nonsense = 1")).isEqualTo("42704");
        assertThat(db.outcome("alter database capstan set lock_timeout = soon")).isEqualTo("22023");
        assertThat(db.outcome("alter role all set server_version = '1'")).isEqualTo("55P02");

        assertThat(db.outcome("begin read only; alter role ann set jit = on")).isEqualTo("25006");
    }
}
