package io.capstan.server.postgres;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.id.NodeId;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class ProcessIdsTest {
    @Test
    void nodesWhoseIdsNameTheSameSlotGetDifferentOnes() {
        SortedSet<NodeId> members = new TreeSet<>();
        LongStream.of(2145, 2145 + 2146, 2 * 2146).mapToObj(NodeId::new).forEach(members::add);
        assertThat(members.stream().map(node -> ProcessIds.slot(node, members)))
                .containsExactly(2146, 1, 2);
    }

    @Test
    void theCounterWrapsWithinItsSlotAndSkipsOpenSessions() {
        var ids = new ProcessIds(999_998);
        assertThat(ids.next(2146, _ -> false)).isEqualTo(2_146_999_999);
        assertThat(ids.next(2146, id -> id == 2_146_000_000)).isEqualTo(2_146_000_001);
    }
}
