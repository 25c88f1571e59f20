package io.capstan.sql.session;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.sql.notification.NotificationBatch;
import io.capstan.sql.store.KvException;
import io.capstan.sql.store.KvScan;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class NotificationTest {
    private final TestDatabase listener = new TestDatabase();
    private final TestDatabase sender = listener.connect();

    private List<String> received() {
        return Stream.generate(listener.session()::nextNotification)
                .takeWhile(Objects::nonNull)
                .map(sent -> sent.channel() + ":" + sent.payload())
                .toList();
    }

    @Test
    void notificationsArriveAtTheCommitInTheOrderOfCommits() {
        listener.execute("listen a; listen \"B\"");
        sender.execute("begin; notify a, 'late'");
        sender.connect().execute("select pg_notify('B', 'early'), pg_notify('b', 'unheard')");
        assertThat(received()).containsExactly("B:early");
        sender.execute("commit");
        assertThat(received()).containsExactly("a:late");
    }

    @Test
    void whatIsRolledBackIsNotSentAndRepetitionsAreFolded() {
        listener.execute("listen a");
        sender.execute("begin; notify a, '0'; rollback");
        sender.execute(
                """
                begin; notify a, '1'; savepoint s; notify a, '1'; select pg_notify('a', '2');
                rollback to s; notify a, '3'; notify a, '1'; commit\
                """);
        assertThat(sender.outcome("notify a, '4'; select 1 / 0")).isEqualTo("22012");
        assertThat(received()).containsExactly("a:1", "a:3");
    }

    @Test
    void aRepeatedStatementSendsOnlyWhatItsLastAttemptSent() {
        listener.execute("create table t (n int); create sequence s; listen a");
        sender.execute("insert into t values (0)");
        sender.store()
                .beforeNextCommit(() -> {
                    throw new KvException(KvException.Kind.SERIALIZATION, "conflict");
                });
        sender.execute("update t set n = 1 returning pg_notify('a', random()::text)");
        assertThat(received()).hasSize(1);
    }

    @Test
    void aListenCountsFromItsCommitAndIncludesItsOwnTransaction() {
        listener.execute("listen other; begin; listen a");
        sender.execute("notify a, 'before'");
        listener.execute("notify a, 'own'; commit");
        listener.execute("begin; unlisten a; listen b; rollback");
        sender.execute("notify a, 'after'; notify b");
        assertThat(received()).containsExactly("a:own", "a:after");
        assertThat(listener.rows("select pg_listening_channels()")).containsExactly("other", "a");
    }

    @Test
    void whatWasSentBetweenUnlistenAndListenDoesNotArrive() {
        listener.execute("listen a; listen b");
        listener.execute("unlisten a");
        sender.execute("notify a");
        listener.execute("listen a");
        assertThat(received()).isEmpty();
    }

    @Test
    void notificationsLeaveNoRows() {
        listener.execute("listen a");
        sender.execute("begin read only; select pg_notify('a', repeat('é', 3999)); commit");
        assertThat(received()).containsExactly("a:" + "é".repeat(3999));
        KvScan keys = KvScan.ofPrefix("sql.capstan", NotificationBatch.KEY_PREFIX, 10);
        assertThat(sender.store().scan(keys, null).entries()).isEmpty();
    }

    @Test
    @Tag("slow")
    void aListenerThatFallsBehindGetsAnUnbrokenBeginningAndThenAnError() {
        listener.execute("listen a");
        String many = "select pg_notify('a', rpad(g::text, 7999)) from generate_series(1, 900) g";
        for (int i = 0; i < 4; i++) sender.execute(many);
        for (int i = 0; i < 3 * 900; i++)
            assertThat(Objects.requireNonNull(listener.session().nextNotification()).payload())
                    .startsWith(i % 900 + 1 + " ");
        assertThatThrownBy(listener.session()::nextNotification)
                .hasMessageContaining("too many notifications");
        assertThat(sender.outcome(many.replace("900", "1100"))).isEqualTo("54000");
    }
}
