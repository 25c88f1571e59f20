package io.capstan.sqlsim;

import io.capstan.client.ReadOptions;
import io.capstan.core.Bytes;
import io.capstan.core.consistency.Consistency;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Unique keys in available tables.
@Tag("slow")
class UniqueKeysTest extends ConstraintCases {
    private void createUsers() {
        create(
                "name text unique, bio text",
                "",
                "insert into t values (1, 'ada', ''), (2, 'bob', '')");
    }

    @Test
    void aValueHasOneOwnerAtATime() {
        createUsers();
        assertFails("23505", "insert into t values (3, 'ada')");
        assertFails("23505", "update t set name = 'ada' where id = 2");
        assertFails("23505", "insert into t values (3, 'kim'), (4, 'kim')");
        assertFails(
                "23505", "begin", "insert into t values (3, 'kim')", "update t set name = 'kim'");
        run(there, "update t set name = 'eve' where id = 1", "delete from t where id = 2");
        run(here, "insert into t values (2, 'ada'), (3, 'bob'), (4, null), (5, null)");
        run(
                here,
                "begin",
                "savepoint s",
                "insert into t values (6, 'joe')",
                "rollback to s",
                "commit");
        run(there, "insert into t values (7, 'joe')", "vacuum t");
        assertEverywhere(
                "select id, name from t where name > '' order by name", "2|ada 3|bob 1|eve 7|joe");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "update t set name = 'ada' where id = 1",
                "insert into t values (3, 'ada')",
                "insert into t values (3, 'ada') on conflict do nothing; commit",
                "insert into t values (3, 'ada') on conflict (name) do update set bio = 'x'; commit"
            })
    void aValueThatWasFreedUnderALostLockIsAConflict(String statements) {
        createUsers();
        run(
                here,
                "begin",
                "insert into t values (1, 'ada') on conflict (id) do update set bio = '' where false");
        loseLocks(here);
        run(there, "update t set name = 'eve' where id = 1");
        pass(1);
        assertFails("40001", statements.split("; "));
        assertEverywhere("select * from t order by id", "1|eve| 2|bob|");
    }

    @Test
    void onlyWhatClaimsOrFreesAValueNeedsAMajority() {
        createUsers();
        cut();
        pass(5);
        run(there, "update t set name = 'eve' where id = 1", "insert into t values (3, 'ada', '')");
        pass(1);
        run(here, "update t set name = 'ada', bio = 'new' where id = 1");
        assertFails("57P03", "update t set name = 'joe' where id = 1");
        assertFails("57P03", "insert into t values (4, 'joe')");
        assertFails("57P03", "delete from t");
        assertFails("57P03", "insert into t values (1) on conflict do nothing");
        assertFails("57P03", "insert into t values (1) on conflict (id) do update set bio = 'x'");
        heal();
        assertEverywhere("select * from t order by id", "1|eve|new 2|bob| 3|ada|");
    }

    @Test
    void upsertsFindTheOwnerAlsoByAnExpression() {
        createUsers();
        run(here, "create unique index on t (lower(bio)) where bio <> ''");
        run(
                there,
                "insert into t values (3, 'ada', 'X') on conflict (name) do update set bio = excluded.bio");
        run(here, "insert into t values (4, 'joe', 'x') on conflict do nothing");
        assertFails("23505", "update t set bio = 'x' where id = 2");
        assertFails("23505", "create unique index on t (length(name))");
        assertEverywhere("select * from t order by id", "1|ada|X 2|bob|");
    }

    @Test
    void aChangedFunctionCostsNoRow() {
        String function =
                "create or replace function norm(text) returns text immutable language sql as ";
        create(
                "name text",
                "",
                function + "'select $1'",
                "create unique index on t (norm(name))",
                "insert into t values (1, 'a'), (2, 'A')");
        run(here, function + "'select lower($1)'");
        assertFails("23505", "reindex table t");
        runCleaner();
        assertEverywhere("select count(*) from t", "2");
    }

    @Test
    void conversionsAndMigrationsKeepTheClaims() {
        createUsers();
        for (String change :
                List.of(
                        "alter table t set (replication = quorum)",
                        "alter table t set (replication = raft)",
                        "alter table t set (replication = multi_primary)",
                        "alter table t alter bio set not null",
                        "reindex table t",
                        "vacuum")) {
            run(there, change);
            assertFails("23505", "insert into t values (3, 'ada', '')");
        }
        run(there, "truncate t");
        run(here, "insert into t values (3, 'ada', '')");
    }

    @Test
    void aReplicaThatIsBehindDoesNotCallAKeyTaken() {
        createUsers();
        assertFails("23505", "insert into t values (1)");
        assertFails("23505", "insert into t values (5), (5)");
        cut();
        pass(5);
        run(there, "delete from t where id = 1");
        assertFails("57P03", "insert into t values (1)");
    }

    @Test
    void aClaimOutlastsTheDiskOfItsWriter() {
        createUsers();
        run(here, "update t set name = 'eve' where id = 1");
        replaceNode(true);
        assertFails("23505", "vacuum t", "insert into t values (3, 'eve')");
        run(here, "insert into t values (3, 'ada')");
    }

    @Test
    void aRestoreMendsTheClaims() {
        createUsers();
        restoreBackupAround("update t set name = 'eve' where id = 1");
        assertFails("57P03", "insert into t values (3, 'eve')");
        run(here, "vacuum t", "insert into t values (3, 'ada')");
        assertFails("23505", "insert into t values (4, 'eve')");
    }

    @Test
    void aRestoreRemovesTheDuplicateThatHasNoClaim() {
        createUsers();
        eraseClaim("bob");
        run(there, "insert into t values (3, 'bob')");
        restoreBackupAround("select 1");
        runCleaner();
        assertEverywhere("select id, name from t order by id", "1|ada 3|bob");
        assertEverywhere("select distinct key, kind from capstan_conflicts('t')", "(2)|duplicate");
    }

    private void eraseClaim(String name) {
        var _ =
                call(client -> {
                    var main = client.table("sql.capstan");
                    main.scan(
                            Bytes.EMPTY,
                            Bytes.EMPTY,
                            ReadOptions.at(Consistency.LINEARIZABLE),
                            row -> {
                                if (new String(row.key().toArray(), StandardCharsets.ISO_8859_1)
                                        .contains(name)) main.delete(row.key());
                            });
                    return true;
                });
    }

    @Test
    void claimsAreNotRebuiltByAnUncommittedFunction() {
        String function =
                "create or replace function f(text) returns text immutable language sql as 'select %s($1)'";
        create(
                "a text",
                "",
                function.formatted("lower"),
                "create unique index i on t (f(a))",
                "insert into t values (1, 'Ann')");
        run(here, "begin", function.formatted("upper"));
        assertFails("25001", "reindex index i");
        run(here, "rollback", function.formatted("upper"), "reindex index i");
        assertFails("23505", "insert into t values (2, 'Ann')");
    }
}
