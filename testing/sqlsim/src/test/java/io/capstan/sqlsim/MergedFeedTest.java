package io.capstan.sqlsim;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.feed.FeedCursor;
import io.capstan.core.feed.MergedPosition;
import io.capstan.core.time.DotSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/// `capstan_changes` of the available table `t`, read on the majority's side.
class MergedFeedTest extends AvailableCases {
    private String cursor = "scan";

    private List<String> next() {
        List<List<String>> page =
                on(
                                there.process(),
                                () ->
                                        there.execute(
                                                "select coalesce(cursor, translate(concat(change->>'op', change->'key', change->>'after'), '\"', '')) from capstan_changes('t', $1) where resolved is null and more is not true",
                                                cursor))
                        .rows();
        cursor = page.getLast().getFirst();
        return page.stream()
                .limit(page.size() - 1L)
                .map(List::getFirst)
                .distinct()
                .sorted()
                .toList();
    }

    @Test
    void theWritesOfACutOffNodeArriveAsMergedRows() {
        create(
                "a int, n int",
                ", counters = 'n'",
                "create index on t (a)",
                "insert into t values (1, 0, 0), (2, 0, 0), (3, 0, 0)");
        run(there, "delete from t where id = 3");
        pass(1);
        assertThat(next()).containsExactly("r{id:1}{id:1,a:0,n:0}", "r{id:2}{id:2,a:0,n:0}");
        cut();
        run(here, "update t set a = 5, n = n + 1 where id = 1", "delete from t where id = 2");
        run(there, "alter table t add b int", "update t set b = 7, n = n + 10 where id = 1");
        pass(1);
        assertThat(next()).containsExactly("u{id:1}{id:1,a:0,n:10,b:7}");
        heal();
        assertThat(next()).containsExactly("d{id:2}", "u{id:1}{id:1,a:5,n:11,b:7}");
        assertThat(next()).isEmpty();
        run(here, "truncate t");
        assertFails("55000", "select * from capstan_changes('t', '" + cursor + "')");
    }

    /// The cursor as if a replica had delivered a write that the others lack.
    static String aheadOfAllReplicas(String cursor) {
        int start = cursor.indexOf('.') + 1;
        FeedCursor rows = FeedCursor.parse(cursor.substring(start));
        MergedPosition position = MergedPosition.decode(rows.spans().getFirst().position());
        DotSet delivered = position.delivered().copy();
        delivered.add(delivered.intervals().firstKey(), new DotSet.Interval(1_000, 1_000));
        return cursor.substring(0, start)
                + rows.withPosition(
                        MergedPosition.of(delivered, position.completeUntil()).encode());
    }

    @Test
    void aPageEndsWhereItsFeedGoesBack() {
        run(
                there,
                "create table t (id int primary key) with (replication = multi_primary, shards = 1)",
                "insert into t values (1)");
        pass(1);
        assertThat(next()).hasSize(1);
        run(there, "insert into t values (2)");
        pass(1);

        String page =
                rows(
                        there,
                        "select change is null and more, cursor from capstan_changes('t', '"
                                + aheadOfAllReplicas(cursor)
                                + "')");

        assertThat(page).startsWith("true|");
        cursor = page.substring("true|".length());
        assertThat(next()).contains("u{id:2}{id:2}");
    }

    @Test
    void aKeyThatItsBytesDoNotGiveBackNamesTheStoredRow() {
        run(
                there,
                "create table t (id numeric primary key) with (replication = quorum, shards = 1)");
        cursor = "now";
        assertThat(next()).isEmpty();
        run(there, "insert into t values (1.50)");
        pass(1);
        String inserted = next().getFirst();
        assertThat(inserted).startsWith("u{_row:").endsWith("{id:1.50}");
        run(there, "delete from t");
        pass(1);
        assertThat(next()).containsExactly("d" + inserted.substring(1, inserted.indexOf('}') + 1));
    }

    @Test
    void theCursorOfAConsistentTableCannotClaimALaterTime() {
        run(here, "create table t (id int primary key)");
        String forged =
                rows(
                        here,
                        "select replace(cursor, '.', 'm' || resolved || '.') from capstan_changes('t', 'now')");
        assertFails("55000", "select * from capstan_changes('t', '" + forged + "')");
    }

    @Test
    void aFeedEndsWhenItsKeysLoseTheirColumns() {
        run(
                there,
                "create table t (id numeric(6,2) primary key) with (replication = multi_primary, shards = 1)",
                "insert into t values (1.5)");
        pass(1);
        assertThat(next()).containsExactly("r{id:1.50}{id:1.50}");
        run(there, "alter table t alter id type numeric", "delete from t");
        pass(1);
        assertFails("55000", "select * from capstan_changes('t', '" + cursor + "')");
    }
}
