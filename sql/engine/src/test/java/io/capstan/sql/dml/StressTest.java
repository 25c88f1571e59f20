package io.capstan.sql.dml;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.sql.session.TestDatabase;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Random writers at all isolation levels, beside schema changes and lost locks.
class StressTest {
    private static final int TRANSACTIONS = Integer.getInteger("capstan.stress.transactions", 150);
    private static final int KEYS = 8;

    private static final List<String> WRITES =
            List.of(
                    "insert into p values (?, ?) on conflict do nothing",
                    "insert into p values (?, ?) on conflict (id) do update set u = excluded.u",
                    "update p set id = ? where u = ?",
                    "delete from p where id = ?",
                    "insert into c select ?, id, ? from p where id >= ? limit 1",
                    "insert into c values (?, ?, ?) on conflict (id) do update set p = excluded.p",
                    "update c set v = ? where v >= ?",
                    "savepoint s; delete from p; rollback to s");

    private static final List<String> SCHEMA_CHANGES =
            List.of(
                    "drop index by_v; create index by_v on c (v)",
                    "alter table c alter v type int using v",
                    "alter table p alter u type int using u",
                    "alter table c drop constraint k, add constraint k foreign key (p) references p"
                            + " on delete cascade on update cascade",
                    "begin; create index on p (u); rollback",
                    "vacuum");

    private static final List<String> VIOLATIONS =
            List.of(
                    "select p from c except select id from p",
                    "select u + 0 from p group by 1 having count(*) > 1",
                    "select 1 where array(select id from c where v between 0 and 99 order by v, id)"
                            + " <> array(select id from c order by v + 0, id)");

    private final TestDatabase db = new TestDatabase();

    @Test
    @Tag("slow")
    void everySnapshotKeepsItsConstraintsAndIndexes() {
        db.execute("create table p (id int primary key, u int unique)");
        db.execute("create table c (id int primary key, p int constraint k references p, v int)");
        db.execute("create index by_v on c (v)");
        Stream.of("read committed", "read uncommitted", "repeatable read", "serializable")
                .map(level ->
                        CompletableFuture.runAsync(
                                () -> work(level), Thread.ofPlatform().daemon()::start))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private void work(String level) {
        TestDatabase session = db.connect();
        var random = new Random(level.hashCode());
        for (int i = 0; i < TRANSACTIONS; i++) {
            if (random.nextInt(20) == 0) run(session, pick(SCHEMA_CHANGES, random));
            session.execute("rollback");
            session.execute("begin isolation level " + level);
            run(session, pick(WRITES, random));
            if (random.nextInt(5) == 0) db.store().loseLocks();
            run(session, "select pg_sleep(0.001); " + pick(WRITES, random));
            run(session, "commit");
            VIOLATIONS.forEach(query -> assertThat(session.rows(query)).as(query).isEmpty());
        }
    }

    private static void run(TestDatabase session, String sql) {
        assertThat(session.outcome(sql)).as(sql).matches("[A-Z]{4}.*|2350[35]|40001|40P01|25P02");
    }

    private static String pick(List<String> statements, Random random) {
        return Pattern.compile("\\?")
                .matcher(statements.get(random.nextInt(statements.size())))
                .replaceAll(_ -> Integer.toString(random.nextInt(KEYS)));
    }
}
