package io.capstan.replication.quorum.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Row;
import io.capstan.core.time.Dot;
import io.capstan.core.time.VectorClock;
import io.capstan.core.time.WriterIncarnation;
import io.capstan.core.version.ConflictRule;
import io.capstan.core.wire.CausalContextCodec;
import io.capstan.kernel.actor.Timer;
import io.capstan.replication.merge.SiblingReplacement;
import io.capstan.replication.quorum.ReplicaHarness;
import io.capstan.replication.quorum.ThreeReplicas;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Concurrent writes to the same row.
final class SiblingWritesTest {
    private static final Bytes CART = Bytes.utf8("cart");

    private final ThreeReplicas replicas = new ThreeReplicas(ConflictRule.SIBLINGS);

    @Test
    void lastWriterWinsLosesAConcurrentWriteAndSiblingsKeepBoth() {
        assertThat(afterWritesOnBothSides(new ThreeReplicas(ConflictRule.LWW)))
                .containsExactly("bread");
        assertThat(afterWritesOnBothSides(replicas)).containsExactly("milk", "bread");
    }

    private static List<String> afterWritesOnBothSides(ThreeReplicas trio) {
        trio.partition();
        trio.write(1, put("milk", Bytes.EMPTY));
        trio.write(2, put("bread", Bytes.EMPTY));
        trio.heal();
        return values(trio.read(3, ReplicaCount.ALL, CART));
    }

    @Test
    void aWriteReplacesWhatItsContextNamesAndNothingElse() {
        replicas.write(1, put("milk", Bytes.EMPTY));
        Bytes seen = context(1);
        replicas.write(1, put("bread", Bytes.EMPTY));
        replicas.write(1, put("cream", seen));
        assertThat(values(replicas.read(1, ReplicaCount.ONE, CART)))
                .containsExactly("bread", "cream");
        replicas.write(1, new Mutation.Delete(CART, context(1)));
        assertThat(replicas.read(2, ReplicaCount.ALL, CART)).isEmpty();
    }

    /// The second write reaches a replica that missed the first one.
    @Test
    void aContextCoversOnlyWhatItsReaderHasSeen() {
        replicas.partition();
        replicas.write(1, put("milk", Bytes.EMPTY));
        replicas.heal();
        replicas.write(1, put("bread", Bytes.EMPTY));
        assertThat(values(replicas.read(2, ReplicaCount.ONE, CART)))
                .containsExactly("milk", "bread");
    }

    @Test
    void aContextThatNamesFutureWritesIsRefused() {
        replicas.write(1, put("milk", Bytes.EMPTY));
        assertThat(refusal(put("all", forged(1, 100)))).isEqualTo(ErrorCode.CONTEXT_REFUSED);
        assertThat(refusal(put("all", forged(2, 100)))).isEqualTo(ErrorCode.CONTEXT_AHEAD);
        replicas.write(2, put("bread", Bytes.EMPTY));
        assertThat(values(replicas.read(1, ReplicaCount.ALL, CART)))
                .containsExactly("milk", "bread");
    }

    /// This replica has lost that write, but others may hold it.
    @Test
    void aContextMayNameAWriteFromBeforeARestart() {
        ReplicaHarness coordinator = new ReplicaHarness(1, Map.of("conflict", "siblings"));
        coordinator.fire(Timer.START);
        coordinator.restart();
        coordinator.request(
                coordinator.writeRequest(ReplicaCount.AS_TABLE, put("all", forged(1, 100))));
        Refusal refused = (Refusal) coordinator.replies.getFirst();
        assertThat(refused.code()).isEqualTo(ErrorCode.CONTEXT_AHEAD);
    }

    private static Bytes forged(int replica, int number) {
        Dot dot = new Dot(new WriterIncarnation(new ReplicaId(replica), 1), number);
        return CausalContextCodec.write(ThreeReplicas.TABLE, CART, VectorClock.EMPTY.with(dot));
    }

    @Test
    void aWriteRetriedThroughAnotherCoordinatorIsOneValue() {
        RequestId id = new RequestId(new ClientId(77), 5);
        replicas.partition();
        replicas.write(1, id, put("milk", Bytes.EMPTY));
        replicas.write(2, id, put("milk", Bytes.EMPTY));
        replicas.heal();
        assertThat(values(replicas.read(3, ReplicaCount.ALL, CART))).containsExactly("milk");
    }

    @Test
    void aFullRowAcceptsOnlyAWriteThatMergesItsValues() {
        for (int i = 0; i < SiblingReplacement.MAX_VALUES; i++)
            replicas.write(1, put("v" + i, Bytes.EMPTY));
        assertThat(refusal(put("more", Bytes.EMPTY))).isEqualTo(ErrorCode.TOO_MANY_SIBLINGS);
        assertThat(replicas.write(1, put("all", context(1)))).isInstanceOf(Outcome.Done.class);
        assertThat(values(replicas.read(1, ReplicaCount.ALL, CART))).containsExactly("all");
    }

    @Test
    void aDeletionWithoutContextIsRefused() {
        assertThat(refusal(new Mutation.Delete(CART))).isEqualTo(ErrorCode.CONTEXT_REFUSED);
    }

    private ErrorCode refusal(Mutation mutation) {
        return ((Refusal) replicas.write(1, mutation)).code();
    }

    private Bytes context(int replica) {
        return replicas.read(replica, ReplicaCount.ONE, CART).getFirst().context();
    }

    private static Mutation put(String value, Bytes context) {
        return new Mutation.Put(CART, Bytes.utf8(value), context);
    }

    private static List<String> values(List<Row> rows) {
        return rows.stream().map(row -> row.value().utf8()).toList();
    }
}
