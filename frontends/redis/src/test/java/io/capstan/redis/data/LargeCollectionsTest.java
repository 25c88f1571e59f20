package io.capstan.redis.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Row;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.program.ProgramBudget;
import io.capstan.kernel.program.ProgramRun;
import io.capstan.kernel.program.RowSource;
import io.capstan.redis.TestDatabase;
import io.capstan.redis.program.Batch;
import io.capstan.redis.program.DatabaseProgram;
import io.capstan.redis.program.Unit;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.Texts;
import io.capstan.redis.store.Database;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// A command costs what it touches, however large its collection or its elements are.
@Tag("slow")
class LargeCollectionsTest {
    private static final int ELEMENTS = 200_000;
    private static final int PER_COMMAND = 10_000;

    /// The state, the head, and a few paths through a tree of three levels.
    private static final int FEW_ROWS = 12;

    private final TestDatabase db = new TestDatabase();

    private void fill(String command, String format) {
        for (int from = 0; from < ELEMENTS; from += PER_COMMAND)
            add(command, format, from, from + PER_COMMAND);
    }

    private String add(String command, String format, int from, int until) {
        return db.run(
                IntStream.range(from, until)
                        .mapToObj(i -> format.replace("#", Integer.toString(i)))
                        .collect(Collectors.joining(" ", command + " ", "")));
    }

    /// Runs each command without keeping its changes.
    private void assertReadsFewRows(String... lines) {
        for (String line : lines) {
            List<Bytes> words = Stream.of(line.split(" ")).map(Texts::bytes).toList();
            ProgramCall call =
                    new Batch(
                                    Database.Mode.COMMAND,
                                    false,
                                    0,
                                    0,
                                    null,
                                    1,
                                    List.of(Unit.of(words, false)))
                            .call();
            CountingRows rows = new CountingRows(db.shard);
            ProgramRun run =
                    ProgramRun.of(
                            new DatabaseProgram(),
                            call.arguments(),
                            rows,
                            call.keys(),
                            HybridTime.ofMillis(TestDatabase.START_MILLIS + 1),
                            ProgramBudget.COMMAND);
            assertThat(((ProgramRun.Returned) run).writes()).as(line).hasSizeLessThan(FEW_ROWS);
            assertThat(rows.count).as(line).isBetween(3, FEW_ROWS);
        }
    }

    private static final class CountingRows implements RowSource {
        private final RowSource source;
        private int count;

        CountingRows(RowSource source) {
            this.source = source;
        }

        @Override
        public Optional<Row> get(Bytes key) {
            count++;
            return source.get(key);
        }

        @Override
        public void scan(KeyRange keys, boolean backward, Predicate<Row> visitor) {
            source.scan(keys, backward, row -> ++count > 0 && visitor.test(row));
        }
    }

    @Test
    void aListReadsFewRowsAlsoAfterManyPops() {
        fill("rpush l", "e#");
        assertReadsFewRows("lindex l 123456", "lset l -70000 x", "lrange l 99990 100010");
        for (int popped = 0; popped < ELEMENTS / 2; popped += 100) db.run("lpop l 100");
        assertReadsFewRows(
                "lpop l", "blmove l l left right 0", "lpos l e100001", "lrem l -1 e199999");
        assertThat(db.run("lpop l")).isEqualTo("e100000");
    }

    @Test
    void aSortedSetReadsFewRows() {
        fill("zadd z", "# m#");
        db.run("zadd few 1 m7");
        assertReadsFewRows(
                "zrank z m123456",
                "zadd z 5 m150000",
                "zcount z 10 190000",
                "zrange z 10 +inf byscore limit 150000 3",
                "zpopmin z",
                "zrandmember z",
                "zinter 2 z few");
        assertThat(db.run("zrevrank z m123456")).isEqualTo("76543");
    }

    @Test
    void aSetReadsFewRows() {
        fill("sadd s", "m#");
        db.run("sadd few m7");
        assertReadsFewRows(
                "srandmember s 2",
                "spop s",
                "sscan s 0",
                "sinter s few",
                "sintercard 2 s s limit 3");
    }

    /// The figures are those of the manual's table of limits.
    @ParameterizedTest
    @CsvSource({
        "sadd s, member#, 130000, 130000",
        "hset h, field# value#, 130000, 130000",
        "zadd z, # member#, 80000, 80000",
        "mset, key# value#, 90000, OK"
    })
    void oneCommandAddsManyElements(String command, String format, int count, String reply) {
        assertThat(add(command, format, 0, count)).isEqualTo(reply);
    }

    @Test
    void elementsMayHaveMegabytes() {
        List<String> large = Stream.of("a", "b", "c").map("x".repeat(2 << 20)::concat).toList();
        for (String element : large) {
            db.call("rpush", "l", element);
            db.call("sadd", "s", element);
            db.call("zadd", "z", "1", element);
            db.call("hset", "h", element.substring(2 << 20), element);
        }
        Reply second = Reply.of(large.get(1));
        assertThat(db.call("lindex", "l", "1").equals(second)).isTrue();
        assertThat(db.call("hget", "h", "b").equals(second)).isTrue();
        assertThat(db.call("zrank", "z", large.get(1))).isEqualTo(Reply.of(1));
        assertThat(db.call("srem", "s", large.get(1))).isEqualTo(Reply.of(1));
        assertThat(db.run("hscan h 0 count 1").length()).isLessThan(3 << 20);
        assertThat(db.run("zremrangebyrank z 0 1")).isEqualTo("2");
        assertThat(db.call("zrange", "z", "0", "0").equals(Reply.array(Reply.of(large.get(2)))))
                .isTrue();
    }
}
