package io.capstan.core.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.catalog.TableCopy;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.catalog.TableFence;
import io.capstan.core.id.TableId;
import io.capstan.core.time.HybridTime;
import java.util.HexFormat;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Nodes store the row of a copy and clients read it, so its bytes never change.
class TableCopyBytesTest {
    @Test
    void aSwitchedCopyKeepsItsBytes() {
        TableCopy copy =
                new TableCopy(
                        table(2, Map.of("replication", "raft", "commit_wait", "on")),
                        table(3, Map.of("replication", "quorum", "conflict", "lww")),
                        7,
                        4,
                        TableCopy.Stage.SWITCHED,
                        new HybridTime(1000));

        assertThat(HexFormat.of().formatHex(copy.encode().toArray()))
                .isEqualTo(
                        "1c00000000000000020563617274730472616674030c01c0cf24010000012300000000000000030563617274730671756f72756d030c01c0cf2406000102020100000007040200000000000003e8");
        assertThat(TableCopy.decode(copy.encode())).isEqualTo(copy);
    }

    @Test
    void aFenceKeepsItsBytes() {
        var fence = new TableFence(new TableId(2), "t", 7, 4, TableFence.Stage.REPLACED);

        assertThat(fence.encode().hex()).isEqualTo("0000000000000002017400000000000000070405");
        assertThat(TableFence.decode(fence.encode())).isEqualTo(fence);
    }

    private static TableEntry table(long id, Map<String, String> options) {
        return new TableEntry(new TableId(id), "carts", PolicyOptions.parse(options).orElseThrow());
    }
}
