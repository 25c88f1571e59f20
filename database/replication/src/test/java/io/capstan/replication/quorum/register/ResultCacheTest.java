package io.capstan.replication.quorum.register;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.RequestTag;
import io.capstan.core.time.Dot;
import io.capstan.core.time.HybridTime;
import io.capstan.core.time.WriterIncarnation;
import io.capstan.core.version.RowVersion;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ResultCacheTest {
    private static final HybridTime BALLOT = HybridTime.ofMillis(50);

    @Test
    void aRepeatedRequestGetsItsFirstResult() {
        ResultCache ledger =
                ResultCache.EMPTY
                        .withResult(tag(1, 7, 7), BALLOT)
                        .withResult(tag(2, 3, 3), HybridTime.ZERO);
        assertThat(ledger.resultOf(id(1, 7))).contains(BALLOT);
        assertThat(ledger.resultOf(id(2, 3))).contains(HybridTime.ZERO);
        assertThat(ledger.resultOf(id(1, 8))).isEmpty();
    }

    @Test
    void resultsTheClientNoLongerAwaitsAreForgotten() {
        ResultCache ledger =
                ResultCache.EMPTY.withResult(tag(1, 7, 5), BALLOT).withResult(tag(1, 9, 8), BALLOT);
        assertThat(ledger.resultOf(id(1, 7))).isEmpty();
        assertThat(ledger.hasForgotten(id(1, 7))).isTrue();
        assertThat(ledger.hasForgotten(id(1, 8))).isFalse();
    }

    @Test
    void aClientIsForgottenOnceItsLastRequestHasExpired() {
        ResultCache ledger = ResultCache.EMPTY.withResult(tag(1, 7, 7), BALLOT);
        assertThat(ledger.withoutExpired(HybridTime.ofMillis(1_007)).resultOf(id(1, 7)))
                .isPresent();
        assertThat(ledger.withoutExpired(HybridTime.ofMillis(1_008))).isEqualTo(ResultCache.EMPTY);
    }

    @Test
    void aVersionCarriesItsResultCache() {
        ResultCache ledger =
                ResultCache.EMPTY.withResult(tag(1, 7, 7), BALLOT).withResult(tag(2, 3, 1), BALLOT);
        ProposedValue draft =
                new ProposedValue(id(1, 7), BALLOT, Optional.of(Bytes.utf8("v")), ledger);
        Dot dot = new Dot(new WriterIncarnation(new ReplicaId(1), 1), 1);
        RowVersion version = draft.toVersion(dot, HybridTime.ofMillis(60));
        assertThat(ResultCache.of(version)).isEqualTo(ledger);
        assertThat(version.visibleTimestamp()).isEqualTo(BALLOT);
    }

    private static RequestId id(long client, long number) {
        return new RequestId(new ClientId(client), number);
    }

    private static RequestTag tag(long client, long number, long lowest) {
        return new RequestTag(id(client, number), lowest, HybridTime.ofMillis(1_000 + number));
    }
}
