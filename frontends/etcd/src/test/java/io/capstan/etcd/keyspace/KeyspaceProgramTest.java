package io.capstan.etcd.keyspace;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.Header;
import io.capstan.etcd.message.KeyValue;
import io.capstan.etcd.message.Keys;
import io.capstan.etcd.message.Kv;
import io.capstan.etcd.message.Lease;
import io.capstan.etcd.message.Migration;
import io.capstan.etcd.message.Protobuf;
import io.capstan.etcd.message.Watch;
import io.capstan.kernel.program.RowsInMemory;
import io.capstan.kernel.program.ShardPrograms;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class KeyspaceProgramTest {
    private static final Bytes KEY = Bytes.utf8("k");

    private final RowsInMemory shard =
            new RowsInMemory(KeyspaceProgram.register(ShardPrograms.BUILT_IN), 1_000_000);

    private Answer run(Step step, Record request) {
        ProgramCall call = step.call(Protobuf.encode(request));
        return Protobuf.decode(
                Answer.class, step.writes() ? shard.command(call) : shard.query(call));
    }

    private Answer put(String key, Bytes value, long lease) {
        return run(Step.PUT, Kv.PutRequest.of(Bytes.utf8(key), value, lease));
    }

    private List<KeyValue> all(long revision) {
        return run(Step.RANGE, Kv.RangeRequest.of(Keys.ALL, 0, revision))
                .as(Kv.RangeResponse.class)
                .kvs();
    }

    private Answer.Changes changes(long revision) {
        return run(
                        Step.CHANGES,
                        new Answer.ChangesRequest(Place.startOf(revision), Keys.ALL, true, false))
                .as(Answer.Changes.class);
    }

    private void compact(long revision) {
        assertThat(run(Step.COMPACT, new Kv.CompactionRequest(revision, false)).isDone()).isTrue();
        for (int step = 0; step < 20; step++) shard.advance(1000);
    }

    @Test
    void theChangesOfOneKeyIncludeItsDeletionAndEndAtTheCurrentRevision() {
        long written = put("k", KEY, 0).revision();
        long deleted =
                run(Step.DELETE, new Kv.DeleteRangeRequest(KEY, Bytes.EMPTY, false)).revision();
        long current = put("other", KEY, 0).revision();
        for (long from = written; from <= current; from++) {
            var request =
                    new Answer.ChangesRequest(Place.startOf(from), Keys.only(KEY), false, false);
            Answer.Changes page = run(Step.CHANGES, request).as(Answer.Changes.class);
            assertThat(page.events()).hasSize((int) (deleted - from + 1));
            assertThat(page.next()).isEqualTo(Place.startOf(current + 1));
        }
    }

    /// An overflow would stop every replica. Threads have a stack of at least 1 MiB.
    @Test
    void theDeepestTransactionFitsTheStack() throws Exception {
        Record operation = Kv.PutRequest.of(KEY, KEY, 0);
        for (int depth = 0; depth < 150; depth++)
            operation =
                    new Kv.TxnRequest(List.of(), List.of(Kv.RequestOp.of(operation)), List.of());
        ProgramCall call = Step.TXN.call(Protobuf.encode(operation));
        var task = new FutureTask<>(() -> shard.command(call));
        Thread.ofPlatform().stackSize(1 << 20).start(task);
        assertThat(Protobuf.decode(Answer.class, task.get()).isDone()).isTrue();
    }

    @Test
    void everyRevisionSinceTheCompactionReadsAsItWas() {
        Random random = new Random(1);
        TreeMap<Long, List<KeyValue>> past = new TreeMap<>();
        for (int round = 1; round <= 2000; round++) {
            String key = "k" + random.nextInt(3);
            Answer answer =
                    random.nextInt(8) == 0
                            ? run(Step.DELETE, Kv.DeleteRangeRequest.of(Keys.only(Bytes.utf8(key))))
                            : put(key, Bytes.utf8("v".repeat(random.nextInt(3) * 1500)), 0);
            past.put(answer.revision(), all(0));
            if (round % 7 == 0) run(Step.ARCHIVE, Keys.ALL);
            if (round % 900 != 0) continue;
            past.headMap(answer.revision() - 100).clear();
            compact(past.firstKey());
        }
        past.forEach((revision, kvs) -> assertThat(all(revision)).isEqualTo(kvs));
    }

    @Test
    void compactionLeavesNoRowOfADeletedKey() {
        put("other", KEY, 0);
        put("other", KEY, 0);
        compact(put("other", KEY, 0).revision());
        int rows = shard.rows().size();
        for (int round = 0; round < 600; round++) put("k", Bytes.wrap(new byte[3000]), 0);
        run(Step.DELETE, Kv.DeleteRangeRequest.of(Keys.only(KEY)));
        compact(put("other", KEY, 0).revision());
        assertThat(shard.rows()).hasSize(rows);
    }

    @Test
    void anArchivedKeyKeepsItsBytesAndItsChangesUntilACompaction() {
        put("k", KEY, 0);
        run(Step.DELETE, Kv.DeleteRangeRequest.of(Keys.only(KEY)));
        Bytes deletion = shard.get(RowKeys.newest(KEY)).orElseThrow().value();
        run(Step.ARCHIVE, Keys.ALL);
        assertThat(shard.get(Bytes.utf8("etcd-v3/dk")).map(Row::value)).contains(deletion);
        assertThat(shard.get(RowKeys.STATE).orElseThrow().value().hex()).endsWith("7003");
        var request = new Answer.ChangesRequest(Place.startOf(2), Keys.only(KEY), false, false);
        assertThat(run(Step.CHANGES, request).as(Answer.Changes.class).events()).hasSize(2);
        compact(put("other", KEY, 0).revision());
        assertThat(shard.rows()).as("two rows of the other key, and the state").hasSize(3);
    }

    @Test
    void aValueMayBeLongerThanARow() {
        byte[] value = new byte[1_500_000];
        new Random(1).nextBytes(value);
        put("k", Bytes.wrap(value), 0);
        assertThat(all(0).getFirst().value()).isEqualTo(Bytes.wrap(value));
    }

    @Test
    void aLeaseWithManyKeysExpiresAsOneRevision() {
        run(Step.GRANT, new Lease.GrantRequest(5, 7));
        for (int key = 0; key < 2500; key++) put("k" + key, KEY, 7);
        shard.advance(4990);
        assertThat(run(Step.RENEW, new Lease.Id(7)).revision()).isEqualTo(2501);
        shard.advance(4990);
        assertThat(all(0)).hasSize(2500);
        shard.advance(20);
        assertThat(all(0)).as("while the deletion is open").hasSize(2500);
        assertThat(changes(2502).events()).isEmpty();
        assertThat(put("new", KEY, 0).kind()).isEqualTo(Answer.Kind.BUSY);
        shard.advance(1);
        assertThat(all(0)).isEmpty();
        assertThat(changes(2502).events())
                .hasSize(2500)
                .allMatch(event -> Objects.requireNonNull(event.kv()).modRevision() == 2502);
        assertThat(run(Step.RENEW, new Lease.Id(7)).as(Lease.Granted.class).ttl()).isZero();
    }

    @Test
    void aTransactionThatFailsWritesNothing() {
        List<Kv.RequestOp> puts =
                List.of(
                        Kv.RequestOp.of(Kv.PutRequest.of(KEY, KEY, 0)),
                        Kv.RequestOp.of(Kv.PutRequest.of(Keys.ZERO, KEY, 9)));
        assertThat(run(Step.TXN, new Kv.TxnRequest(List.of(), puts, List.of())).status())
                .isEqualTo(EtcdError.LEASE_NOT_FOUND.status());
        assertThat(shard.rows()).isEmpty();
    }

    @Test
    void theStepsOfABatchSucceedOrFailAlone() {
        List<Bytes> steps =
                LongStream.of(0, 9, 0)
                        .mapToObj(lease ->
                                Step.PUT.arguments(
                                        Protobuf.encode(Kv.PutRequest.of(KEY, KEY, lease))))
                        .toList();
        assertThat(run(Step.BATCH, new Batch(steps)).as(Batch.class).parts())
                .extracting(each -> Protobuf.decode(Answer.class, each).revision())
                .containsExactly(2L, 0L, 3L);
        assertThat(all(0)).containsExactly(new KeyValue(KEY, 2, 3, 2, KEY, 0));
    }

    @Test
    void aRestoreRaisesTheRevisionAndEndsTheHistory() {
        put("k", Bytes.utf8("saved"), 0);
        List<Row> backup = List.copyOf(shard.rows().values());
        long before = 0;
        for (long restoredAt : List.of(1_000_001L, 1_000_002L)) {
            for (int round = 0; round < 100; round++)
                before = put("k", Bytes.utf8("lost"), 0).revision();
            shard.rows().clear();
            for (Row row : backup)
                shard.rows()
                        .put(
                                row.key(),
                                new Row(
                                        row.key(),
                                        row.value(),
                                        HybridTime.ofMillis(restoredAt),
                                        Bytes.EMPTY));
            assertThat(all(0).getFirst().value().utf8()).isEqualTo("saved");
            assertThat(changes(before + 1).compacted()).isGreaterThan(before);
            assertThat(run(Step.SUMMARY, new Header.Empty()).revision()).isGreaterThan(before);
        }
    }

    @Test
    void aMigrationShutsClientsOutAndTakesEachStepOnce() {
        KeyValue copied = new KeyValue(KEY, 40, 50, 3, KEY, 0);
        run(Step.IMPORT, new Migration.ImportRequest(1, 1, List.of(), List.of(), 0, 0, false));
        for (int attempt = 0; attempt < 2; attempt++)
            run(
                    Step.IMPORT,
                    new Migration.ImportRequest(1, 2, List.of(copied), List.of(), 50, 50, false));
        assertThat(put("k", KEY, 0).status()).isEqualTo(EtcdError.MIGRATING.status());
        run(Step.IMPORT, new Migration.ImportRequest(1, 3, List.of(), List.of(), 0, 0, true));
        assertThat(changes(50).events()).containsExactly(Watch.Event.of(copied, null));
        assertThat(put("k", KEY, 0).revision()).isEqualTo(51);
        assertThat(
                        run(
                                        Step.IMPORT,
                                        new Migration.ImportRequest(
                                                2, 1, List.of(), List.of(), 0, 0, false))
                                .status())
                .isEqualTo(EtcdError.NOT_EMPTY.status());
    }

    @Test
    void storedBytesNeverChange() {
        run(Step.GRANT, new Lease.GrantRequest(5, 7));
        put("k", KEY, 0);
        Answer answer = put("k", KEY, 7);
        run(Step.COMPACT, new Kv.CompactionRequest(3, false));
        assertThat(Protobuf.encode(answer).hex()).isEqualTo("1003");
        assertThat(
                        Arrays.stream(Step.values())
                                .map(step -> step + step.arguments(Bytes.EMPTY).hex())
                                .collect(Collectors.joining(" ")))
                .isEqualTo(
                        "RANGE01 PAGE02 CHANGES03 SUMMARY04 HASH05 TIME_TO_LIVE06 LEASES07 READING_TXN08 READING_BATCH09 PUT20 DELETE21 TXN22"
                                + " COMPACT23 GRANT24 RENEW25 REVOKE26 EXPIRE27 CONTINUE28 ALARM29 IMPORT2a RELEASE2b BATCH2c UPGRADE2d ARCHIVE2e");
        assertThat(
                        shard.rows().values().stream()
                                .map(row -> row.key().hex() + "=" + row.value().hex() + "\n")
                                .collect(Collectors.joining()))
                .isEqualTo(
                        """
                        657463642d76332f6100000000000000076b=
                        657463642d76332f6800000000000000020000000000000000=01016b020201016b000000000000000001000100
                        657463642d76332f6800000000000000030000000000000000=01016b020302016b0000000000000007010002010200
                        657463642d76332f6b6b=01016b020302016b0000000000000007010002010200
                        657463642d76332f6c0000000000000007=0000000000000005
                        657463642d76332f73=08011084808092f4011803200332003864
                        657463642d76332fffff646c0000000000000007=0100000000000f55c888272003270807
                        657463642d76332fffff6472=0100000000000f4df8b81720052b08031001
                        """);
    }
}
