package io.capstan.redis.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.client.gateway.LoadingMark;
import io.capstan.client.gateway.RedisFlush;
import io.capstan.core.Bytes;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.program.HistoryEpoch;
import io.capstan.redis.TestDatabase;
import io.capstan.redis.command.Call;
import io.capstan.redis.data.SessionSteps;
import io.capstan.redis.program.Answer;
import io.capstan.redis.program.Batch;
import io.capstan.redis.program.DatabaseProgram;
import io.capstan.redis.program.Events;
import io.capstan.redis.program.Output;
import io.capstan.redis.program.Unit;
import io.capstan.redis.resp.Reply;
import io.capstan.redis.resp.ReplyReader;
import io.capstan.redis.resp.Texts;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// What holds for the keys of all types: their removal, `WATCH`, scans and eviction.
class DatabaseTest {
    private final TestDatabase db = new TestDatabase();

    private void fill(String key, int elements) {
        db.run("rpush " + key + (" " + "x".repeat(100)).repeat(elements));
    }

    private void settle() {
        for (int round = 0; round < 20; round++) db.shard.advance(10_000);
    }

    private Unit.Watch watch(String key) {
        Unit unit = Unit.of(List.of(Texts.bytes(SessionSteps.WATCH), Texts.bytes(key)), false);
        Reply versions = ReplyReader.decode(db.answer(unit).reply());
        return new Unit.Watch(
                Texts.bytes(key),
                ((Reply.Int) ((Reply.Array) versions).items().getFirst()).value());
    }

    private boolean commits(Unit.Watch watch) {
        return db.answer(new Unit(Call.Origin.TRANSACTION, false, List.of(), List.of(watch)))
                instanceof Answer.Replies;
    }

    @Test
    @Tag("slow")
    void noWayOfRemovingACollectionLeavesRows() {
        for (String removal :
                List.of("del a", "pexpire a 5", "flushdb", "set a 1 px 5", "ltrim a 1 0")) {
            fill("a", 20_000);
            db.run(removal);
            settle();
            assertThat(db.shard.rows().keySet()).as(removal).containsExactly(RowKeys.STATE);
            assertThat(db.run("dbsize")).isEqualTo("0");
        }
    }

    @Test
    @Tag("slow")
    void aCommandPaysForThePagesThatItChanges() {
        db.limits = null;
        String pageOfItsOwn = "x".repeat(1_100);
        for (int i = 0; i < 26_000; i++) db.call("hset", "h", "f" + i, pageOfItsOwn);
        IntFunction<String> deletion =
                fields ->
                        IntStream.range(0, fields)
                                .mapToObj(i -> " f" + i)
                                .collect(Collectors.joining("", "hdel h", ""));
        assertThatThrownBy(() -> db.run(deletion.apply(26_000))).hasMessageContaining("steps");
        assertThat(db.run(deletion.apply(10_000))).isEqualTo("10000");
    }

    @Test
    @Tag("slow")
    void keysExpireWithoutBeingRead() {
        for (int i = 0; i < 5_000; i++) db.run("set k" + i + " v px " + (1 + i));
        db.run("pexpire k0 1000000");
        settle();
        assertThat(db.run("dbsize") + db.run("keys *")).isEqualTo("1[k0]");
    }

    @Test
    void aRenamedKeyKeepsItsExpiryAndReplacesAnother() {
        fill("a", 500);
        fill("b", 700);
        db.run("expire a 100");
        db.run("expire b 5");
        db.run("rename a b");
        db.shard.advance(10_000);
        assertThat(List.of(db.run("llen b"), db.run("ttl b"), db.run("dbsize")))
                .containsExactly("500", "90", "1");
        settle();
        assertThat(db.shard.rows().keySet()).containsExactly(RowKeys.STATE);
    }

    @Test
    void aKeyThatWasCreatedAndDeletedCountsAsChanged() {
        Unit.Watch watch = watch("k");
        assertThat(db.run("exists k") + db.run("dbsize") + db.run("keys *")).isEqualTo("00[]");
        db.run("set other 1");
        db.run("del other k");
        assertThat(commits(watch)).isTrue();
        db.run("set k 1");
        db.run("del k");
        watch("k");
        assertThat(commits(watch)).isFalse();
    }

    @Test
    void anExpiryChangesAWatchedKey() {
        db.run("set k 1 px 50");
        Unit.Watch watch = watch("k");
        db.shard.advance(50);
        assertThat(commits(watch)).isFalse();
    }

    @Test
    void aScanReturnsEachLastingKeyOnceWhileOthersComeAndGo() {
        for (int i = 0; i < 500; i++) db.run("set k" + i + " v");
        List<String> seen = new ArrayList<>();
        String cursor = "0";
        do {
            List<Reply> page = ((Reply.Array) db.call("scan", cursor, "match", "k*")).items();
            cursor = TestDatabase.print(page.getFirst());
            ((Reply.Array) page.getLast())
                    .items()
                    .forEach(key -> seen.add(TestDatabase.print(key)));
            db.run("set other" + cursor + " v");
        } while (!cursor.equals("0"));
        assertThat(seen).hasSize(500).doesNotHaveDuplicates();
    }

    @Test
    void evictionTakesWholeKeysAndSparesOneWhosePagesAreOld() {
        fill("cold", 500);
        List<Bytes> ofCold = List.copyOf(db.shard.rows().keySet());
        fill("hot", 500);
        List<Bytes> victims = new ArrayList<>(db.shard.rows().keySet());
        victims.removeIf(row -> !ofCold.contains(row) && row.utf8().endsWith("hot"));
        db.shard.command(DatabaseProgram.evicting(victims));
        assertThat(db.run("keys *") + db.run("llen hot")).isEqualTo("[hot]500");
        db.run("del hot");
        assertThat(db.shard.rows().keySet()).containsExactly(RowKeys.STATE);
    }

    @Test
    void aStateWithoutItsLastThreeCountsIsRead() {
        db.run("set a 1");
        Row state = Objects.requireNonNull(db.shard.rows().get(RowKeys.STATE));
        Bytes shorter = state.value().slice(0, state.value().length() - 3);
        db.shard.rows().put(state.key(), new Row(state.key(), shorter, state.version()));
        assertThat(List.of(db.run("incr a"), db.run("set b 1"), db.run("dbsize")))
                .containsExactly("2", "OK", "2");
    }

    @Test
    void nothingRunsDuringARestore() {
        fill("a", 500);
        Row state = Objects.requireNonNull(db.shard.rows().get(LoadingMark.KEY));
        db.shard.rows().put(state.key(), new Row(state.key(), LoadingMark.VALUE, state.version()));
        assertThat(List.of(db.run("llen a"), db.run("del a")))
                .allMatch(reply -> reply.startsWith("-LOADING "));
        db.shard.rows().put(state.key(), state);
        assertThat(db.run("llen a")).isEqualTo("500");
    }

    @Test
    void theMessagesFromBeforeARestoreCountAsLostAlsoIfTheClockIsBehind() {
        db.run("publish news saved");
        HybridTime restored = HybridTime.ofMillis(TestDatabase.START_MILLIS + 1_000);
        Mutation.Put epoch = HistoryEpoch.begin(RowKeys.STATE, restored);
        db.shard.rows().put(epoch.key(), new Row(epoch.key(), epoch.value(), restored));
        Events earlier = Events.decode(db.shard.query(Events.after(0)));
        db.run("publish news new");
        Events later = Events.decode(db.shard.query(Events.after(earlier.until())));
        assertThat(earlier.events()).isEmpty();
        assertThat(List.of(earlier.areIncomplete(), later.areIncomplete()))
                .containsExactly(true, false);
        assertThat(later.events()).map(event -> event.payload().utf8()).containsExactly("new");
    }

    @Test
    void aRestoreDeletesAllKeysInOneStepThatAFullTableTakes() {
        fill("a", 500);
        db.shard.command(RedisFlush.CALL);
        assertThat(db.run("dbsize") + db.run("llen a")).isEqualTo("00");
        assertThat(new DatabaseProgram().freesSpace(RedisFlush.CALL.arguments())).isTrue();
    }

    @Test
    void aCommandThatIsTooLargeForAMemoryTableChangesNothing() {
        fill("a", 500);
        Unit copy = Unit.of(Stream.of("copy", "a", "b").map(Texts::bytes).toList(), false);
        Output output =
                Output.decode(
                        db.shard.command(
                                new Batch(
                                                Database.Mode.COMMAND,
                                                false,
                                                0,
                                                20_000,
                                                null,
                                                1,
                                                List.of(copy))
                                        .call()));
        assertThat(((Output.Rejected) output).answer().reply().utf8()).startsWith("-OOM");
        assertThat(db.run("keys *")).isEqualTo("[a]");
    }

    @Test
    void aScanCountsTheAbsentKeysThatItPasses() {
        for (int i = 0; i < 100; i++) watch("absent" + i);
        assertThat(db.run("scan 0")).matches("\\[[1-9]\\d*, \\[]]");
        db.run("set k v");
        assertThat(db.run("randomkey")).isEqualTo("k");
    }
}
