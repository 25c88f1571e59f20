package io.capstan.replication.primarybackup;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.policy.GuaranteeCard;
import io.capstan.core.policy.Guarantees;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.ProtocolRegistry;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/// Options, traits and cards.
final class PrimaryBackupRulesTest {
    private static final ProtocolRegistry REGISTRY =
            new ProtocolRegistry(List.of(PrimaryBackupRules.INSTANCE));

    private static Map<String, String> options(String... settings) {
        Map<String, String> options = new TreeMap<>();
        for (String each : settings) options.put(each.split("=", 2)[0], each.split("=", 2)[1]);
        return options;
    }

    private static PolicyCheck parse(String... settings) {
        Map<String, String> options = options(settings);
        options.put("replication", "primary_backup");
        return REGISTRY.parse(options);
    }

    private static Guarantees guarantees(String... settings) {
        return PrimaryBackupRules.INSTANCE.guarantees(parse(settings).orElseThrow());
    }

    private static String nearest(PolicyCheck check) {
        return ((PolicyCheck.Refused) check).nearest();
    }

    @Test
    void onlySyncHasTransactionsAndLinearizableReads() {
        assertThat(guarantees().policy().has(Trait.TRANSACTIONS)).isTrue();
        assertThat(guarantees().supports(Consistency.LINEARIZABLE)).isTrue();
        for (String ack : List.of("ack=semi_sync", "ack=async")) {
            assertThat(guarantees(ack).policy().has(Trait.TRANSACTIONS)).isFalse();
            assertThat(guarantees(ack).policy().has(Trait.LOSSY_FAILOVER)).isTrue();
            assertThat(guarantees(ack).supports(Consistency.LINEARIZABLE)).isFalse();
        }
    }

    @Test
    void twoReplicasSurviveOneFailureOnlyWithAMinimumOfOne() {
        assertThat(guarantees("replicas=2").writeFaultTolerance()).isZero();
        assertThat(guarantees("replicas=2", "min_in_sync=1").writeFaultTolerance()).isOne();
    }

    @Test
    void impossibleOptionsNameTheNearestValidOnes() {
        assertThat(nearest(parse("min_in_sync=4"))).isEqualTo("min_in_sync=3");
        assertThat(nearest(parse("min_in_sync=0"))).isEqualTo("min_in_sync=1");
        assertThat(nearest(parse("ack=semisync"))).isEqualTo("ack=semi_sync");
        assertThat(nearest(parse("ack=semi_sync", "replicas=1"))).isEqualTo("ack=async");
        assertThat(parse("ack=async", "consistency=linearizable"))
                .isInstanceOf(PolicyCheck.Refused.class);
    }

    @Test
    void theDefaultMinimumFollowsTheReplicas() {
        TablePolicy one =
                REGISTRY.alter(guarantees().policy(), options("replicas=1")).orElseThrow();
        assertThat(PrimaryBackupOptions.of(one).minInSync()).isOne();
    }

    @Test
    void aSynchronousTableNeverBecomesOneThatLosesWrites() {
        assertThat(REGISTRY.alter(guarantees().policy(), options("ack=async")))
                .isInstanceOf(PolicyCheck.Refused.class);
        assertThat(REGISTRY.alter(guarantees("ack=async").policy(), options("ack=semi_sync")))
                .isInstanceOf(PolicyCheck.Accepted.class);
    }

    @Test
    void theCardSaysWhatAsyncCanLose() {
        assertThat(GuaranteeCard.format("t", guarantees("ack=async")))
                .contains("4096", "LOST", "CAP-1205");
        assertThat(GuaranteeCard.format("t", guarantees())).doesNotContain("LOST");
    }
}
