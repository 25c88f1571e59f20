package io.capstan.node.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.format.Feature;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.RequestId;
import io.capstan.core.request.Mutation;
import io.capstan.core.request.RequestTag;
import io.capstan.core.time.HybridTime;
import io.capstan.node.catalog.Catalog;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class AppliedRequestTest {
    private final Catalog catalog = new Catalog();

    private AppliedRequest request(int number, long expiryMillis) {
        return new AppliedRequest(
                catalog,
                new RequestTag(
                        new RequestId(new ClientId(1), number),
                        0,
                        HybridTime.ofMillis(expiryMillis)));
    }

    private void apply(int number, long expiryMillis) {
        List<Mutation> writes = new ArrayList<>();
        request(number, expiryMillis).guard(HybridTime.ofMillis(number), new ArrayList<>(), writes);
        var note = (Mutation.Put) writes.getFirst();
        catalog.updateFromAnswer(note.key(), Optional.of(note.value()), number + 1L);
    }

    @Test
    void aNoteStaysUntilItsRequestHasExpired() {
        catalog.replaceAll(
                new TreeMap<>(
                        Map.of(
                                CatalogKeys.CLUSTER_VERSION,
                                Bytes.ofLong(Feature.PREPARED_DROPS.since()))),
                1);
        apply(1, 9_000);
        for (int number = 2; number < 3_000; number++) apply(number, number + 1L);

        assertThat(request(1, 9_000).isNoted()).isTrue();
        assertThat(request(2, 3).isNoted()).isFalse();
    }
}
