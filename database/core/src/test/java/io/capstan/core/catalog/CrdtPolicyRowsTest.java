package io.capstan.core.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.compat.TableEntryCodec;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.TablePolicyCodec;
import io.capstan.core.wire.WireReader;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class CrdtPolicyRowsTest {
    private static TablePolicy policy(String conflict, String readQuorum) {
        return PolicyOptions.parse(
                        Map.of(
                                "replication",
                                "quorum",
                                "conflict",
                                conflict,
                                "read_quorum",
                                readQuorum))
                .orElseThrow();
    }

    @Test
    void olderClientsFindSiblingsInTheRowOfTheTable() {
        TableEntry table = new TableEntry(new TableId(2), "t", policy("crdt", "one"));
        WireReader in = new WireReader(TableEntryCodec.INSTANCE.encode(table));
        in.i64();
        in.text();
        assertThat(TablePolicyCodec.INSTANCE.read(in)).isEqualTo(policy("siblings", "one"));
        assertThat(TableEntryCodec.INSTANCE.decode(TableEntryCodec.INSTANCE.encode(table)))
                .isEqualTo(table);
    }

    @Test
    void andInTheRowOfAChange() {
        PolicyChange change =
                new PolicyChange(
                        new TableId(2),
                        3,
                        List.of(PolicyChange.Stage.values()).getFirst(),
                        policy("crdt", "local_majority"),
                        policy("crdt", "all"),
                        HybridTime.ZERO);
        WireReader in = new WireReader(PolicyChangeCodec.INSTANCE.encode(change));
        in.i64();
        in.varint();
        in.u8();
        assertThat(TablePolicyCodec.INSTANCE.read(in)).isEqualTo(policy("siblings", "one"));
        assertThat(TablePolicyCodec.INSTANCE.read(in)).isEqualTo(policy("siblings", "all"));
        assertThat(PolicyChangeCodec.INSTANCE.decode(PolicyChangeCodec.INSTANCE.encode(change)))
                .isEqualTo(change);
    }
}
