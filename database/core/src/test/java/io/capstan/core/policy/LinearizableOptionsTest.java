package io.capstan.core.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.quorum.ReplicaCount;
import java.util.Arrays;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests linearizable quorum tables: their required options and the resulting guarantees.
class LinearizableOptionsTest {
    private static final String QUORUM = "replication=quorum conflict=lww ";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "consistency=linearizable write_quorum=1 read_quorum=all | on a majority of the"
                        + " replicas, not on 1 | write_quorum=majority",
                "consistency=linearizable read_quorum=one | R=1 W=2 N=3 | read_quorum=majority",
                "consistency=linearizable ttl=1h | clocks would decide | ttl=none",
                "conditional=on write_quorum=all | uses majorities | write_quorum=majority",
                "conditional=on read_quorum=one | uses majorities | read_quorum=majority",
                "consistency=linearizable sloppy=on | no read sees a write that only a spare holds"
                        + " | sloppy=off",
                "conditional=on sloppy=on | no read sees a write that only a spare holds |"
                        + " sloppy=off",
                "conditional=maybe | it is on or off | conditional=off"
            })
    void optionsThatPreventLinearizabilityAreRefused(
            String options, String reason, String nearest) {
        var refused = (PolicyCheck.Refused) read(QUORUM + options);
        assertThat(refused.reason()).contains(reason);
        assertThat(refused.nearest()).isEqualTo(nearest);
    }

    @Test
    void theCardOfALinearizableTable() {
        assertThat(card("consistency=linearizable"))
                .isEqualTo(
                        """
                        seats: quorum N=3 R=2 W=2, one order of writes for each row; 12 shards by hash
                          reads       linearizable; a request may ask for any level; linearizable applies to each row separately
                          survives    1 of 3 replicas down, for writes and linearizable reads; 2 down, for reads at eventual
                          partition   the side with 2 of 3 replicas continues; the other refuses writes and linearizable reads, and still answers reads at eventual
                          normally    a write asks for the newest version, then waits for 2 of 3 replicas; a linearizable read waits until 2 hold its result
                          transaction refused: the table has no single order of writes
                          feed        merged rows at least once; may skip superseded ones; no resolved times\
                        """);
    }

    @Test
    void aConditionalTableReadsLinearizableByDefault() {
        assertThat(card("conditional=on"))
                .contains("each row a register with conditional writes")
                .contains("reads       linearizable")
                .contains("a linearizable read waits");
        assertThat(card("conditional=on consistency=eventual")).contains("reads       eventual");
    }

    @Test
    void readsOfRegistersThatMustNotGoBackwardsNeedAMajority() {
        QuorumSizes sizes = new QuorumSizes(policy("conditional=on"));
        assertThat(sizes.readQuorum(Consistency.CAUSAL, ReplicaCount.ONE)).isEqualTo(2);
        assertThat(sizes.readQuorum(Consistency.MONOTONIC_READS, ReplicaCount.ONE)).isEqualTo(2);
        assertThat(sizes.readQuorum(Consistency.READ_YOUR_WRITES, ReplicaCount.ONE)).isEqualTo(1);
    }

    @Test
    void aPolicyRoundTripsThroughItsOptions() {
        TablePolicy policy = policy("conditional=on consistency=causal replicas=5");
        assertThat(PolicyOptions.parse(PolicyOptions.toOptions(policy)))
                .isInstanceOfSatisfying(
                        PolicyCheck.Accepted.class,
                        again -> assertThat(again.policy()).isEqualTo(policy));
    }

    /// A request may ask more replicas than the table requires, and fewer only below linearizable.
    @Test
    void noRequestWeakensALinearizableTable() {
        QuorumSizes sizes = new QuorumSizes(policy("consistency=linearizable"));
        assertThat(sizes.writeQuorum(ReplicaCount.ONE)).isEqualTo(2);
        assertThat(sizes.writeQuorum(ReplicaCount.ALL)).isEqualTo(3);
        assertThat(sizes.readQuorum(Consistency.LINEARIZABLE, ReplicaCount.ONE)).isEqualTo(2);
        assertThat(sizes.readQuorum(Consistency.EVENTUAL, ReplicaCount.AS_TABLE)).isEqualTo(1);
        assertThat(sizes.readQuorum(Consistency.EVENTUAL, ReplicaCount.ALL)).isEqualTo(3);
    }

    /// As many replicas as for a write must hold the result of a read, or a later read may miss it.
    @Test
    void aReadAsksAtLeastAsManyReplicasAsAWrite() {
        QuorumSizes sizes =
                new QuorumSizes(policy("consistency=linearizable read_quorum=1 write_quorum=all"));
        assertThat(sizes.timestampQuorum()).isEqualTo(1);
        assertThat(sizes.readQuorum(Consistency.LINEARIZABLE, ReplicaCount.AS_TABLE)).isEqualTo(3);
    }

    private static String card(String options) {
        TablePolicy policy = policy(options);
        return GuaranteeCard.format(
                "seats", ((ParseResult.Value<Guarantees>) Guarantees.of(policy)).value());
    }

    private static TablePolicy policy(String options) {
        return ((PolicyCheck.Accepted) read(QUORUM + options)).policy();
    }

    private static PolicyCheck read(String options) {
        TreeMap<String, String> given = new TreeMap<>();
        for (String option : Arrays.asList(options.split(" ", -1))) {
            int sign = option.indexOf('=');
            given.put(option.substring(0, sign), option.substring(sign + 1));
        }
        return PolicyOptions.parse(given);
    }
}
