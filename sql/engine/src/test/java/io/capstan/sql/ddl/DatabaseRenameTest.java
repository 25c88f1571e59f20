package io.capstan.sql.ddl;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.session.TestDatabase;
import io.capstan.sql.store.Keyspace;
import io.capstan.sql.store.KvException;
import io.capstan.sql.table.transaction.Database;
import org.junit.jupiter.api.Test;

class DatabaseRenameTest {
    private static final String RENAME = "alter database shop rename to old";

    private final TestDatabase admin = new TestDatabase().connect("postgres");
    private final TestDatabase shop;

    DatabaseRenameTest() {
        admin.execute("create database shop");
        shop = admin.connect("shop");
        shop.execute(
                """
                create table t (id serial primary key) with (shards = 2); insert into t default values;
                create table dropped () with (shards = 2); drop table dropped
                """);
    }

    @Test
    void tablesSequencesSettingsAndGarbageFollow() {
        admin.execute("alter database shop set timezone = 'Asia/Tokyo'");
        assertThat(admin.outcome(RENAME)).isEqualTo("ALTER DATABASE");
        TestDatabase old = admin.connect("old");
        assertThat(old.rows("insert into t default values returning id")).containsExactly("2");
        assertThat(old.rows("show timezone")).containsExactly("Asia/Tokyo");
        old.execute("vacuum");
        assertThat(admin.store().keyspaces())
                .extracting(Keyspace::name)
                .filteredOn(name -> name.startsWith("sql.old") || name.startsWith("sql.shop"))
                .hasSize(2)
                .allMatch(name -> name.startsWith("sql.old"));
    }

    @Test
    void theOldNameCanBeCreatedAgain() {
        admin.execute(RENAME + "; create database shop");
        assertThat(shop.outcome("table t")).isNotEqualTo("SELECT 1");
        shop.execute("create table t (id serial primary key) with (shards = 2)");
        assertThat(shop.rows("table t")).isEmpty();
        assertThat(admin.connect("old").rows("table t")).containsExactly("1");
    }

    @Test
    void theNextUseFinishesAnInterruptedRename() {
        shop.execute("begin; insert into t values (7)");
        interruptRename();
        assertThat(shop.outcome("commit")).isIn("3D000", "40001");
        shop.outcome("table t");
        assertThat(admin.connect("old").rows("table t")).containsExactly("1");
    }

    @Test
    void anInterruptedRenameWhoseNameIsTakenCanGetAnother() {
        interruptRename();
        admin.execute("create database old");
        assertThat(shop.error("table t").getMessage()).contains("that name is taken");
        admin.execute("alter database shop rename to other");
        assertThat(admin.connect("other").rows("table t")).containsExactly("1");
    }

    @Test
    void aNameThatIsTakenAtTheLastMomentLeavesAllAsItWas() {
        admin.store().beforeNextPinnedChange(() -> Database.create(admin.store(), "old"));
        assertThat(admin.outcome(RENAME)).isEqualTo("42P04");
        assertThat(shop.rows("insert into t values (7); table t")).containsExactly("1", "7");
    }

    @Test
    void ofTwoRenamesOnlyOneSucceeds() {
        TestDatabase other = admin.connect("postgres");
        admin.store()
                .beforeNextPinnedChange(() ->
                        assertThat(other.outcome("alter database shop rename to mine"))
                                .isEqualTo("3D000"));
        admin.execute(RENAME);
        assertThat(admin.connect("old").rows("table t")).containsExactly("1");
    }

    @Test
    void aDropThatComesTooLateTakesNothingFromTheRenamedDatabase() {
        shop.execute("create table own with (shards = 2) as select 5");
        TestDatabase other = admin.connect("capstan");
        admin.store().beforeNextPinnedChange(() -> other.execute(RENAME));
        assertThat(admin.outcome("drop database shop")).isEqualTo("3D000");
        assertThat(admin.connect("old").rows("table own")).containsExactly("5");
    }

    @Test
    void aCreationFinishesAnInterruptedDrop() {
        String draft = KeyspaceNames.ofDatabase(KeyspaceNames.draft(0, 7));
        assertThat(admin.store().pin("sql.shop").orElseThrow().rename(draft)).isTrue();
        admin.execute("create database shop");
        assertThat(admin.store().keyspaces()).noneMatch(each -> each.name().startsWith(draft));
    }

    @Test
    void aRenameFailsIfItsDatabaseIsDroppedFirst() {
        TestDatabase other = admin.connect("capstan");
        admin.store().beforeNextPinnedChange(() -> other.execute("drop database shop"));
        assertThat(admin.outcome(RENAME)).isEqualTo("3D000");
    }

    @Test
    void aBuiltInDatabaseGivesWayOnlyWhileItIsEmpty() {
        admin.connect("capstan").execute("create table first ()");
        assertThat(admin.outcome("alter database shop rename to capstan")).isEqualTo("42P04");
        admin.execute("alter database capstan rename to old");
        TestDatabase reconnected = admin.connect("capstan");
        admin.execute("alter database shop rename to capstan");
        assertThat(reconnected.rows("table t")).containsExactly("1");
    }

    @Test
    void refusalsAreThoseOfPostgres() {
        assertThat(shop.outcome(RENAME)).isEqualTo("0A000");
        assertThat(admin.outcome("alter database none rename to old")).isEqualTo("3D000");
        assertThat(admin.outcome("alter database capstan rename to shop")).isEqualTo("42P04");
        assertThat(admin.outcome("alter database shop rename to postgres")).isEqualTo("42P04");
        assertThat(admin.outcome("alter database shop rename to \"a.b\"")).isEqualTo("42602");
        assertThat(admin.outcome("begin; " + RENAME)).isEqualTo("25001");
    }

    private void interruptRename() {
        admin.store()
                .beforeNextPinnedChange(() -> {
                    throw new KvException(KvException.Kind.UNAVAILABLE, "the node is gone");
                });
        assertThat(admin.outcome(RENAME)).isEqualTo("08007");
    }
}
