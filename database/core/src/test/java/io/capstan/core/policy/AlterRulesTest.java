package io.capstan.core.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.TableId;
import io.capstan.core.time.HybridTime;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Which options can change, and what replicas use meanwhile.
class AlterRulesTest {
    private static final TablePolicy QUORUM =
            PolicyOptions.parse(Map.of("replication", "quorum", "conflict", "lww")).orElseThrow();

    @ParameterizedTest
    @CsvSource({
        "replication, raft, export",
        "partitioning, range, export",
        "conflict, siblings, export",
        "shards, 3, restore",
        "conditional, on, restore",
        "sloppy, on, restore",
        "consistency, linearizable, restore"
    })
    void aFixedOptionIsRefusedWithAWayToCopyTheRows(String option, String value, String way) {
        assertThat(AlterRules.apply(QUORUM, Map.of(option, value)))
                .isInstanceOf(PolicyCheck.Refused.class)
                .asString()
                .contains(option, "cannot change", way);
    }

    @Test
    void namingThePresentValuesChangesNothing() {
        assertThat(
                        AlterRules.apply(
                                        QUORUM,
                                        Map.of(
                                                "conflict",
                                                " LWW",
                                                "sloppy",
                                                "off",
                                                "consistency_floor",
                                                "none"))
                                .orElseThrow())
                .isEqualTo(QUORUM);
    }

    @Test
    void replicasSatisfyBothPoliciesUntilTheNewOneIsPublished() {
        TablePolicy to =
                AlterRules.apply(
                                QUORUM,
                                Map.of(
                                        "read_quorum",
                                        "one",
                                        "write_quorum",
                                        "all",
                                        "version_age",
                                        "1m"))
                        .orElseThrow();
        PolicyChange change =
                new PolicyChange(
                                new TableId(2),
                                1,
                                PolicyChange.Stage.PREPARE,
                                QUORUM,
                                to,
                                HybridTime.ZERO)
                        .next(HybridTime.ZERO);
        assertThat(change.stage()).isEqualTo(PolicyChange.Stage.COMPARE);
        assertThat(PolicyOptions.toOptions(change.replicaPolicy()))
                .containsAllEntriesOf(
                        Map.of("read_quorum", "2", "write_quorum", "3", "version_age", "1m"));
        assertThat(change.retentionPolicy()).isEqualTo(QUORUM);
        assertThat(change.next(HybridTime.ZERO).replicaPolicy()).isEqualTo(to);
    }
}
