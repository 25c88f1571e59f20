package io.capstan.etcd.keyspace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.ProgramCall;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.etcd.message.EtcdError;
import io.capstan.etcd.message.Header;
import io.capstan.etcd.message.Keys;
import io.capstan.etcd.message.Kv;
import io.capstan.etcd.message.Lease;
import io.capstan.etcd.message.Protobuf;
import io.capstan.kernel.program.HistoryEpoch;
import io.capstan.kernel.program.RowsInMemory;
import io.capstan.kernel.program.ShardPrograms;
import io.capstan.kernel.program.WorkLimits;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// The keyspace with small limits and more deleted keys than one entry may examine.
class BoundedStepsTest {
    private static final Kv.DeleteRangeRequest DELETE_ALL = Kv.DeleteRangeRequest.of(Keys.ALL);

    private final RowsInMemory shard =
            new RowsInMemory(
                    KeyspaceProgram.register(ShardPrograms.BUILT_IN)
                            .limitedTo(new WorkLimits(1024)),
                    1_000_000);

    @BeforeEach
    void fill() {
        for (int key = 0; key < 5; key++) put("failed/" + key);
        for (int key = 0; key < 300; key++) {
            put("queue/" + key);
            run(Step.DELETE, Kv.DeleteRangeRequest.of(Keys.only(Bytes.utf8("queue/" + key))));
        }
    }

    private Answer run(Step step, Record request) {
        ProgramCall call = step.call(Protobuf.encode(request));
        return Protobuf.decode(
                Answer.class, step.writes() ? shard.command(call) : shard.query(call));
    }

    private Answer put(String key) {
        return run(Step.PUT, Kv.PutRequest.of(Bytes.utf8(key), Bytes.EMPTY, 0));
    }

    private Answer putWhenFree(String key) {
        return Stream.generate(() -> put(key))
                .limit(100)
                .filter(Answer::isDone)
                .findFirst()
                .orElseThrow();
    }

    private long upgrade() {
        return run(Step.UPGRADE, new Header.Empty()).revision();
    }

    @Test
    void aDeletionThatIsStuckUnderTheOldRulesEndsAfterTheUpgrade() {
        long before = run(Step.DELETE, DELETE_ALL).revision();
        assertThatThrownBy(() -> putWhenFree("new")).hasMessageContaining("needs more than");
        upgrade();
        assertThat(putWhenFree("new").revision()).isEqualTo(before + 2);
        assertThat(
                        run(Step.RANGE, Kv.RangeRequest.count(Keys.ALL, 0))
                                .as(Kv.RangeResponse.class)
                                .count())
                .isOne();
    }

    @Test
    void aRenewalPassesAnOpenDeletion() {
        upgrade();
        run(Step.GRANT, new Lease.GrantRequest(5, 7));
        run(Step.DELETE, DELETE_ALL);
        assertThat(run(Step.RENEW, new Lease.Id(7)).as(Lease.Granted.class).ttl()).isEqualTo(5);
        assertThat(put("new").kind()).isEqualTo(Answer.Kind.BUSY);
    }

    @Test
    void aPageEndsAmongDeletedKeysAndSaysWhere() {
        Answer.Page page =
                run(
                                Step.PAGE,
                                Kv.RangeRequest.of(
                                        Keys.withPrefix(Bytes.utf8("queue/")), 0, upgrade()))
                        .as(Answer.Page.class);
        assertThat(page.kvs()).isEmpty();
        assertThat(Protobuf.encode(page).hex()).isEqualTo("18012a0a71756575652f31353300");
    }

    @Test
    void aTransactionStopsReadingOnceItsAnswerIsTooLong() {
        run(Step.PUT, Kv.PutRequest.of(Keys.ZERO, Bytes.wrap(new byte[1_000_000]), 0));
        var reads =
                Collections.nCopies(
                        128, Kv.RequestOp.of(Kv.RangeRequest.of(Keys.only(Keys.ZERO), 0, 0)));
        assertThatThrownBy(
                        () -> run(Step.READING_TXN, new Kv.TxnRequest(List.of(), reads, List.of())))
                .hasMessageContaining("at least 5000045 bytes");
    }

    @Test
    void theUpgradedStateKeepsItsBytes() {
        upgrade();
        assertThat(shard.get(RowKeys.STATE).orElseThrow().value().hex())
                .isEqualTo("080110de848092f40118de0420ffffffffffffffffff01320038d48b026801");
    }

    @Test
    void anEpochRaisesTheRevisionOnceAndEndsTheHistory() {
        long before = upgrade();
        Mutation.Put epoch = HistoryEpoch.begin(RowKeys.STATE, HybridTime.ofMillis(2_000));
        shard.rows()
                .put(
                        epoch.key(),
                        new Row(epoch.key(), epoch.value(), HybridTime.ofMillis(1), Bytes.EMPTY));
        assertThat(List.of(put("a").revision(), put("b").revision()))
                .containsExactly(2_000_001L, 2_000_002L);
        assertThat(run(Step.RANGE, Kv.RangeRequest.of(Keys.ALL, 0, before)).status())
                .isEqualTo(EtcdError.COMPACTED.status());
    }

    @Test
    void aDeletionAtTheCompactedRevisionStaysUntilTheNextCompaction() {
        long revision = upgrade();
        compact(revision);
        assertThat(
                        run(
                                        Step.CHANGES,
                                        new Answer.ChangesRequest(
                                                Place.startOf(revision), Keys.ALL, false, false))
                                .as(Answer.Changes.class)
                                .events())
                .hasSize(1);
        compact(put("failed/0").revision());
        assertThat(shard.rows()).as("two rows for each key, and the state").hasSize(11);
    }

    private void compact(long revision) {
        run(Step.COMPACT, new Kv.CompactionRequest(revision, false));
        for (int step = 0; step < 400; step++) shard.advance(1000);
    }
}
