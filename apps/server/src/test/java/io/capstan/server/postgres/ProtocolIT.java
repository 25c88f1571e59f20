package io.capstan.server.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// PostgreSQL's protocol, message by message, on a real node. PostgreSQL 15 gives the same answers.
@Tag("slow")
class ProtocolIT {
    private static SingleNode node;
    private RawClient client;

    @BeforeAll
    static void startNode(@TempDir Path folder) {
        node = new SingleNode(folder);
    }

    @AfterAll
    static void stopNode() {
        node.close();
    }

    @BeforeEach
    void connect() throws IOException {
        client = RawClient.connect(node.address());
        assertThat(client.query("drop table if exists t; create table t (id int primary key)"))
                .endsWith("C:CREATE TABLE Z:I");
    }

    @AfterEach
    void disconnect() throws IOException {
        client.close();
    }

    @Test
    void theStartupReportsWhatDriversRelyOn() throws IOException {
        try (var other = new RawClient(node.address())) {
            assertThat(other.start())
                    .contains(
                            "server_version=15",
                            "server_encoding=UTF8",
                            "client_encoding=UTF8",
                            "DateStyle=ISO, MDY",
                            "TimeZone=",
                            "integer_datetimes=on",
                            "standard_conforming_strings=on",
                            "IntervalStyle=postgres",
                            "is_superuser=",
                            "session_authorization=capstan",
                            "application_name",
                            "in_hot_standby=off",
                            "default_transaction_read_only=off");
        }
    }

    /// Another client that has inserted row 1, and not yet committed.
    private RawClient holder() throws IOException {
        RawClient holder = RawClient.connect(node.address());
        assertThat(holder.query("begin; insert into t values (1)")).endsWith("Z:T");
        return holder;
    }

    private void assertRowIsFreed() throws IOException {
        assertThat(client.query("set lock_timeout = '30s'; insert into t values (1)"))
                .isEqualTo("C:SET C:INSERT 0 1 Z:I");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "select pg_sleep(600)", "copy t from stdin"})
    void aTerminatedSessionIsToldWhyAndLosesItsLocks(String statement) throws IOException {
        try (RawClient victim = holder()) {
            if (!statement.isEmpty()) victim.sendQuery(statement).send();
            assertThat(client.query("select pg_terminate_backend(" + (victim.key() >> 32) + ")"))
                    .contains("D:t");
            assertThat(victim.readUntil('Z')).endsWith("E:57P01 closed");
        }
        assertRowIsFreed();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 40_000})
    void aClientThatLeavesDuringAStatementLosesItsLocks(int bytesBehindIt) throws IOException {
        try (RawClient leaver = holder()) {
            leaver.sendQuery("select pg_sleep(600)");
            if (bytesBehindIt > 0) leaver.sendQuery(" ".repeat(bytesBehindIt) + "commit");
            leaver.send();
        }
        assertRowIsFreed();
    }

    @Test
    void whatArrivesDuringALongStatementIsNotLost() throws IOException {
        client.sendQuery("select pg_sleep(0.6)").sendQuery(" ".repeat(40_000) + "select 'next'");
        assertThat(client.readUntil('Z')).endsWith("C:SELECT 1 Z:I");
        assertThat(client.readUntil('Z')).isEqualTo("T D:next C:SELECT 1 Z:I");
    }

    @Test
    void aChangedSettingIsReportedAndSoIsItsRollback() throws IOException {
        assertThat(client.query("set application_name = a"))
                .isEqualTo("C:SET S:application_name=a Z:I");
        client.query("begin; set application_name = b");
        assertThat(client.query("rollback")).isEqualTo("C:ROLLBACK S:application_name=a Z:I");
    }

    @Test
    void theStatementsOfOneQueryAreOneTransaction() throws IOException {
        assertThat(client.query("insert into t values (1); select nothing; select 1"))
                .isEqualTo("C:INSERT 0 1 E:42703 Z:I");
        assertThat(client.query("select * from t")).isEqualTo("T C:SELECT 0 Z:I");
    }

    @Test
    void anErrorUndoesAndSkipsThePipelineUpToSync() throws IOException {
        client.run("insert into t values (1)")
                .run("insert into t values (1)")
                .run("insert into t values (2)");
        assertThat(client.sync()).isEqualTo("1 2 n C:INSERT 0 1 1 2 n E:23505 Z:I");
        assertThat(client.run("select * from t").sync()).isEqualTo("1 2 T C:SELECT 0 Z:I");
    }

    @Test
    void flushDeliversAnswersAndErrorsWithoutSync() throws IOException {
        client.parse("s", "select id from t where id = $1").message('D', "Ss\0").message('H', "");
        assertThat(client.readUntil('T')).isEqualTo("1 t:23 T");
        assertThat(client.bind("", "s", "x").message('H', "").readUntil('E')).isEqualTo("E:22P02");
    }

    @Test
    void aBinaryCursorSendsBinaryValuesToASimpleQuery() throws IOException {
        assertThat(client.query("begin; declare c binary cursor for select 1094861636; fetch c"))
                .contains("D:ABCD");
    }

    @Test
    void notificationsArriveBetweenTransactionsAlsoWhileTheClientIsSilent() throws IOException {
        assertThat(client.query("listen jobs; notify jobs")).isEqualTo("C:LISTEN C:NOTIFY A Z:I");
        assertThat(client.query("begin; notify jobs")).endsWith("C:NOTIFY Z:T");
        assertThat(client.query("commit")).isEqualTo("C:COMMIT A Z:I");
        try (RawClient sender = RawClient.connect(node.address())) {
            assertThat(sender.query("notify jobs")).isEqualTo("C:NOTIFY Z:I");
        }
        assertThat(client.readUntil('A')).isEqualTo("A");
    }

    @Test
    void aDeclaredCursorIsAPortal() throws IOException {
        client.query("insert into t values (1), (2), (3), (4); begin");
        client.query("declare c cursor for select id from t order by 1");
        assertThat(client.message('D', "Pc\0").execute("c", 1).sync()).isEqualTo("T D:1 s Z:T");
        assertThat(client.query("fetch c")).contains("D:2 C:FETCH 1");
        assertThat(client.execute("c", 0).sync()).isEqualTo("D:3 D:4 C:SELECT 2 Z:T");
        assertThat(client.message('C', "Pc\0").message('D', "Pc\0").sync())
                .isEqualTo("3 E:34000 Z:E");
    }

    @Test
    void aCursorWithHoldIsDescribedAfterItsTransactionAndKeepsItsName() throws IOException {
        assertThat(client.run("declare c cursor with hold for select 1").sync())
                .endsWith("C:DECLARE CURSOR Z:I");
        assertThat(client.message('D', "Pc\0").sync()).isEqualTo("T Z:I");
        assertThat(client.parse("", "select 2").bind("c", "").sync()).isEqualTo("1 E:42P03 Z:I");
        assertThat(client.query("fetch c")).contains("D:1");
    }

    @Test
    void aPortalDoesNotReturnRowsThatARollbackHasUndone() throws IOException {
        for (String rollback : new String[] {"rollback to s", "rollback and chain"}) {
            client.query("begin; savepoint s");
            client.parse("", "insert into t values (1), (2) returning id").bind("p", "");
            assertThat(client.execute("p", 1).sync()).isEqualTo("1 2 D:1 s Z:T");
            client.query("select 1; " + rollback);
            assertThat(client.execute("p", 1).sync()).isEqualTo("E:34000 Z:E");
            client.query("rollback");
        }
    }

    @Test
    void aPortalSurvivesSyncButNotItsTransaction() throws IOException {
        client.query("insert into t values (1), (2), (3); begin");
        assertThat(
                        client.parse("", "select id from t order by 1")
                                .bind("p", "")
                                .execute("p", 2)
                                .sync())
                .isEqualTo("1 2 D:1 D:2 s Z:T");
        client.query("delete from t");
        assertThat(client.execute("p", 2).execute("p", 2).sync())
                .isEqualTo("D:3 C:SELECT 1 C:SELECT 0 Z:T");
        client.query("commit; begin");
        assertThat(client.execute("p", 2).sync()).isEqualTo("E:34000 Z:E");
    }

    @Test
    void aRowLimitDoesNotLimitWhatIsWritten() throws IOException {
        client.parse("", "insert into t values (1), (2) returning id").bind("", "").execute("", 1);
        assertThat(client.sync()).isEqualTo("1 2 D:1 s Z:I");
        assertThat(client.query("select count(*) from t")).contains("D:2");
    }

    @Test
    void parametersAndResultsCanBeBinary() throws IOException {
        String allBinary = "\0\1\0\1";
        client.parse("", "select $1::int + 1")
                .message('B', "\0\0" + allBinary + "\0\1\0\0\0\4\0\0\1\0" + allBinary);
        assertThat(client.execute("", 0).sync()).isEqualTo("1 2 D:0x00000101 C:SELECT 1 Z:I");
    }

    @Test
    void namedStatementsAreSharedWithSql() throws IOException {
        assertThat(client.parse("s", "select 1").parse("s", "select 2").sync())
                .isEqualTo("1 E:42P05 Z:I");
        assertThat(client.query("execute s; deallocate s"))
                .isEqualTo("T D:1 C:SELECT 1 C:DEALLOCATE Z:I");
        assertThat(client.bind("", "s").sync()).isEqualTo("E:26000 Z:I");
    }

    @Test
    void aDescribedStatementFailsWhenItsColumnsChange() throws IOException {
        client.parse("s", "select * from t where id = $1").message('D', "Ss\0").sync();
        client.query("alter table t add name text");
        assertThat(client.bind("", "s", "1").execute("", 0).sync()).endsWith("E:0A000 Z:I");
    }

    @Test
    void aFailedBlockAcceptsOnlyItsEnd() throws IOException {
        assertThat(client.query("begin; select $1")).isEqualTo("C:BEGIN E:42P02 Z:E");
        assertThat(client.run("select 1").sync()).isEqualTo("E:25P02 Z:E");
        assertThat(client.run("commit").sync()).isEqualTo("1 2 n C:ROLLBACK Z:I");
        assertThat(client.query("commit")).isEqualTo("N:25P01 C:COMMIT Z:I");
    }

    @Test
    void copyDataMayBeCutAnywhere() throws IOException {
        assertThat(client.run("copy t from stdin").message('S', "").readUntil('G'))
                .isEqualTo("1 2 n G");
        assertThat(
                        client.message('d', "1\n2")
                                .message('d', "")
                                .message('d', "3\n")
                                .message('c', "")
                                .sync())
                .isEqualTo("C:COPY 2 Z:I");
        assertThat(client.query("copy t to stdout")).isEqualTo("H d:1 d:23 c C:COPY 2 Z:I");
    }

    @Test
    void aFailedCopyLeavesNothingAndItsRestIsDiscarded() throws IOException {
        client.sendQuery("copy t from stdin").message('d', "1\n").message('f', "no\0");
        assertThat(client.readUntil('Z')).isEqualTo("G E:57014 Z:I");
        client.sendQuery("copy t from stdin")
                .message('d', "1\nx\n")
                .message('d', "2\n")
                .message('c', "");
        assertThat(client.readUntil('Z')).isEqualTo("G E:22P02 Z:I");
        assertThat(client.query("select * from t")).isEqualTo("T C:SELECT 0 Z:I");
    }

    @Test
    void onlyTheRightKeyCancelsAndOnlyWhatIsRunning() throws IOException {
        RawClient.cancel(node.address(), client.key());
        client.sendQuery("commit; select pg_sleep(0.2)").readUntil('N');
        RawClient.cancel(node.address(), client.key() ^ 1);
        assertThat(client.readUntil('Z')).endsWith("C:SELECT 1 Z:I");

        client.sendQuery("commit; select pg_sleep(60)").readUntil('N');
        RawClient.cancel(node.address(), client.key());
        assertThat(client.readUntil('Z')).endsWith("E:57014 Z:I");
    }

    @Test
    void aMalformedBodyIsAnErrorAndAMalformedHeaderEndsTheConnection() throws IOException {
        assertThat(client.message('P', "no end").sync()).isEqualTo("E:08P01 Z:I");
        assertThat(client.parse("", "select $1::int").bind("", "").sync())
                .isEqualTo("1 E:08P01 Z:I");
        assertThat(client.query("select '\377'")).isEqualTo("E:22021 Z:I");
        assertThat(client.run("select 1; select 2").sync()).isEqualTo("E:42601 Z:I");
        assertThat(client.message('?', "").readUntil('Z')).isEqualTo("E:08P01 closed");
    }

    @Test
    void aTransactionThatIdlesTooLongLosesItsConnection() throws IOException {
        client.query("set idle_in_transaction_session_timeout = 50; begin");
        assertThat(client.readUntil('Z')).isEqualTo("E:25P03 closed");
    }

    /// This client sends one byte for each character.
    @Test
    void textIsConvertedFromAndToTheClientsEncoding() throws IOException {
        assertThat(client.query("set client_encoding = latin1")).contains("LATIN1");
        assertThat(client.query("select 'é' || length('é')")).contains("D:0xe931");
        assertThat(client.query("select 'é' || repeat('a', 200000)")).contains("D:0xe961");
        assertThat(client.query("select chr(8364)")).contains("22P05");
        assertThat(client.query("copy t to stdout binary")).contains("0A000");
        assertThat(client.query("copy t to stdout (encoding utf8)")).contains("0A000");
    }
}
