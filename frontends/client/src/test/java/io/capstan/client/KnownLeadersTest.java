package io.capstan.client;

import static io.capstan.client.FakeNode.N1;
import static io.capstan.client.FakeNode.N2;
import static io.capstan.client.FakeNode.TABLE;
import static io.capstan.client.FakeNode.hint;
import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.wire.LeaderHint;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class KnownLeadersTest {
    private final KnownLeaders known = new KnownLeaders();

    private String leadersOf(String... keys) {
        return Stream.of(keys)
                .map(key -> {
                    LeaderHint hint = known.find(TABLE, Bytes.utf8(key));
                    return hint == null ? "-" : hint.leader().toString();
                })
                .collect(Collectors.joining(" "));
    }

    @Test
    void aHintHoldsForItsRangeOfItsTable() {
        known.add(hint("c", "m", N1));
        known.add(hint("p", "", N2));

        assertThat(leadersOf("b", "c", "l", "m", "p", "z")).isEqualTo("- n1 n1 - n2 n2");
        assertThat(known.find(new TableId(8), Bytes.utf8("c"))).isNull();
    }

    @Test
    void aPartOfASplitShardReplacesTheWhole() {
        known.add(hint("", "", N1));
        known.add(hint("m", "", N2));

        assertThat(leadersOf("a", "m")).isEqualTo("- n2");
    }

    @Test
    void aMergedShardReplacesItsPartsButNotItsNeighbours() {
        for (String bounds : new String[] {"ac", "cf", "fm", "mz"})
            known.add(hint(bounds.substring(0, 1), bounds.substring(1), N1));
        known.add(hint("c", "m", N2));
        known.forget(hint("c", "f", N1));

        assertThat(leadersOf("b", "c", "g", "m")).isEqualTo("n1 n2 n2 n1");
    }

    @Test
    void theKeysOfAHashTableAreFoundByTheirHashes() {
        Bytes hashed = Partitioning.HASH.routingKey(Bytes.utf8("a"));
        var range = new KeyRange(hashed, hashed.prefixEnd());
        known.add(new LeaderHint(TABLE, Partitioning.HASH, range, N2, "b:1", 2));

        assertThat(leadersOf("a", "b")).isEqualTo("n2 -");
    }

    @Test
    void theOldestHintMakesRoom() {
        for (int i = 0; i <= KnownLeaders.MAX_HINTS; i++)
            known.add(hint(i + ".", i + "/", new NodeId(i + 1)));

        assertThat(leadersOf("0.", "1.", "8192.")).isEqualTo("- n2 n8193");
    }
}
