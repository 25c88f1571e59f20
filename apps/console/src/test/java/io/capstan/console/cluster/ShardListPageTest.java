package io.capstan.console.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.ReplicaId;
import io.capstan.core.time.VectorClock;
import io.capstan.core.time.WriterIncarnation;
import io.capstan.json.JsonFields;
import io.capstan.json.JsonObject;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// What the console derives from the status of quorum replicas.
class ShardListPageTest {
    private static Map<String, Object> holds(long ofFirst, long ofSecond) {
        var counts =
                new TreeMap<>(
                        Map.of(
                                new WriterIncarnation(new ReplicaId(1), 1),
                                ofFirst,
                                new WriterIncarnation(new ReplicaId(2), 4),
                                ofSecond));
        return JsonFields.fields(
                new JsonObject()
                        .put("holds", new JsonObject().putAll(new VectorClock(counts).counts()))
                        .toString());
    }

    @Test
    void bothSidesOfAPartitionMissTheMutationsOfTheOther() {
        assertThat(
                        ShardListPage.missingMutations(
                                List.of(
                                        holds(10, 2),
                                        holds(7, 7),
                                        holds(10, 7),
                                        holds(0, 0),
                                        Map.of())))
                .containsExactly(5L, 3L, 0L, 17L, 0L);
    }
}
