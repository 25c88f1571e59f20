package io.capstan.sql.ddl;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.layout.KeyspaceNames;
import io.capstan.sql.session.TestDatabase;
import io.capstan.sql.store.KvException;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.DatabaseCreation;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class DatabaseCreationTest {
    private static final String CREATE = "create database shop locale 'en_US.UTF-8'";
    private static final long MINUTE_MICROS = 60_000_000;

    private final TestDatabase admin = new TestDatabase();

    @Test
    void theCleanerDropsOnlyAnOldDraft() {
        admin.store()
                .beforeNextCommit(() -> {
                    throw new KvException(KvException.Kind.UNAVAILABLE, "the node is gone");
                });
        assertThat(admin.outcome(CREATE)).isEqualTo("57P03");
        long begunMicros = draftTimes()[0];
        DatabaseCreation.dropAbandonedDrafts(admin.store(), begunMicros + MINUTE_MICROS);
        assertThat(draftTimes()).hasSize(1);
        DatabaseCreation.dropAbandonedDrafts(admin.store(), begunMicros + 11 * MINUTE_MICROS);
        assertThat(draftTimes()).isEmpty();
    }

    @Test
    void aDatabaseThatAnotherSessionHasJustCreatedKeepsItsLocale() {
        admin.store().beforeNextCommit(() -> Database.create(admin.store(), "shop"));
        assertThat(admin.outcome(CREATE)).isEqualTo("42P04");
        assertThat(admin.connect("shop").rows("select 'a' < 'B'")).containsExactly("f");
        assertThat(draftTimes()).isEmpty();
    }

    @Test
    void aStatementThatHasLostItsDraftStartsAgain() {
        admin.store()
                .beforeNextPinnedChange(
                        () -> DatabaseCreation.dropAbandonedDrafts(admin.store(), Long.MAX_VALUE));
        admin.execute(CREATE);
        assertThat(admin.connect("shop").rows("select 'a' < 'B'")).containsExactly("t");
    }

    @ParameterizedTest
    @ValueSource(strings = {"en-US", "en-US.UTF-8", "de_DE@euro", "de_DE@euro.UTF-8"})
    void aLocaleMayBeSpelledAsADumpOrAMigrationPrintsIt(String locale) {
        admin.execute("create database shop locale '" + locale + "'");
        assertThat(
                        admin.connect("shop")
                                .rows(
                                        "select 'a' < 'B', datcollate from pg_database where datname = 'shop'"))
                .containsExactly("t|" + locale);
    }

    private long[] draftTimes() {
        return admin.store().keyspaces().stream()
                .flatMapToLong(each -> KeyspaceNames.draftedAtMicros(each.name()).stream())
                .toArray();
    }

    @ParameterizedTest
    @ValueSource(strings = {CREATE, "alter database old rename to shop", "drop database old"})
    void aStatementThatLosesItsLocksIsNotRepeatedAfterItsEffect(String statement) {
        admin.execute("create database old");
        admin.store().beforeNextPinnedChange(admin.store()::loseLocks);
        assertThat(admin.outcome(statement)).endsWith(" DATABASE");
    }

    @Test
    void anOpenMigrationDelaysNoStatementOnAnotherDatabase() {
        admin.connect().execute("begin; create table t (a int)");
        admin.execute("set lock_timeout = '1s'");
        assertThat(
                        Stream.of(CREATE, "alter database shop rename to old", "drop database old")
                                .map(admin::outcome))
                .allMatch(tag -> tag.endsWith(" DATABASE"));
    }
}
