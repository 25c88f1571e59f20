package io.capstan.zookeeper.tree;

import static io.capstan.zookeeper.tree.TreeInMemory.CALLER;
import static io.capstan.zookeeper.tree.TreeInMemory.creation;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.capstan.core.Bytes;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Row;
import io.capstan.core.time.HybridTime;
import io.capstan.kernel.program.HistoryEpoch;
import io.capstan.zookeeper.call.Acl;
import io.capstan.zookeeper.call.Batch;
import io.capstan.zookeeper.call.Caller;
import io.capstan.zookeeper.call.Change;
import io.capstan.zookeeper.call.Code;
import io.capstan.zookeeper.call.Step;
import java.util.Collections;
import org.junit.jupiter.api.Test;

/// What happens when time passes, or something does not fit into one entry.
class LimitsTest {
    private final TreeInMemory tree = new TreeInMemory();

    private long createMany(int count, String path) {
        return tree.run(
                        CALLER,
                        Collections.nCopies(count, creation(path, Step.Life.EPHEMERAL))
                                .toArray(Step[]::new))
                .zxid();
    }

    private boolean hasChangesOf(long zxid) {
        return Change.Page.decode(tree.rows.query(Change.Page.after(zxid - 1))).complete();
    }

    @Test
    void aLargeSessionEndsInStepsAndServesNothingMeanwhile() {
        createMany(10_000, "/n-");
        tree.rows.advance(TreeInMemory.LIFE_MILLIS);
        assertThat(tree.stat("/").stat().numChildren()).isBetween(2, 10_000);
        assertThat(tree.run(CALLER, new Step.Renew()).code()).isEqualTo(Code.SESSION_EXPIRED);
        for (int step = 0; step < 5; step++) tree.rows.advance(1);
        assertThat(tree.stat("/").stat().numChildren()).isOne();
        assertThat(tree.rows.rows())
                .doesNotContainKeys(
                        RowKeys.session(CALLER.session()),
                        RowKeys.sessionDeadline(CALLER.session()));
    }

    @Test
    void changesThatAreTooManyOrTooOldLeaveAGap() {
        long large = createMany(400, "/" + "n".repeat(3_000) + "-");
        long small = createMany(1, "/small");
        assertThat(hasChangesOf(large)).isFalse();
        assertThat(hasChangesOf(small)).isTrue();
        tree.rows.advance(61_000);
        assertThat(hasChangesOf(small)).isFalse();
    }

    @Test
    void aTtlNodeLivesAfterItsLastChange() {
        tree.run(CALLER, creation("/t", Step.Life.TTL));
        tree.rows.advance(900);
        tree.run(CALLER, new Step.SetData("/t", null, 0));
        tree.rows.advance(900);
        assertThat(tree.stat("/t").code()).isEqualTo(Code.OK);
        tree.rows.advance(100);
        assertThat(tree.stat("/t").code()).isEqualTo(Code.NO_NODE);
    }

    @Test
    void aContainerGoesOnlyAfterItsLastChild() {
        tree.run(
                CALLER,
                creation("/unused", Step.Life.CONTAINER),
                creation("/used", Step.Life.CONTAINER),
                creation("/used/child", Step.Life.EPHEMERAL));
        tree.rows.advance(60_000);
        assertThat(tree.stat("/used").code()).isEqualTo(Code.OK);
        tree.rows.advance(60_000);
        assertThat(tree.stat("/used").code()).isEqualTo(Code.NO_NODE);
        assertThat(tree.stat("/unused").code()).isEqualTo(Code.OK);
    }

    @Test
    void aMultiPaysForEachCopyOfALongAcl() {
        tree.run(
                CALLER,
                new Step.SetAcl(
                        "/",
                        new Acl(Collections.nCopies(3_000, Acl.OPEN.entries().getFirst())),
                        0));
        Step[] writes =
                Collections.nCopies(20_000, new Step.SetData("/", null, Step.ANY_VERSION))
                        .toArray(Step[]::new);
        assertThatThrownBy(() -> tree.run(CALLER, writes)).hasMessageContaining("steps");
    }

    @Test
    void afterARestoreNewSessionsOutwaitTheOldOnes() {
        Mutation.Put epoch = HistoryEpoch.begin(Batch.PARTITION, HybridTime.ofMillis(1_000_000));
        tree.rows.rows().put(epoch.key(), new Row(epoch.key(), epoch.value(), HybridTime.ZERO));
        var connect = new Step.Connect(8, Bytes.EMPTY, Bytes.EMPTY, 1, true);
        tree.rows.advance(TreeInMemory.LIFE_MILLIS - 1);
        assertThat(tree.run(CALLER, new Step.Renew()).code()).isEqualTo(Code.SESSION_EXPIRED);
        assertThat(tree.run(Caller.INTERNAL, connect).code()).isEqualTo(Code.CONNECTION_LOSS);
        assertThat(tree.query(connect).code()).isEqualTo(Code.CONNECTION_LOSS);
        tree.rows.advance(1);
        assertThat(tree.query(connect).code()).isEqualTo(Code.OK);
        assertThat(tree.run(Caller.INTERNAL, connect).code()).isEqualTo(Code.OK);
    }
}
