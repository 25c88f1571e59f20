package io.capstan.core.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.PolicyChangeCodec;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.compat.TableEntryCodec;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import io.capstan.core.id.TableId;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.TablePolicyCodec;
import io.capstan.core.wire.WireReader;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/// A registered protocol's options and traits travel in a policy, through clients that do not know
/// it.
final class ProtocolRegistryTest {
    private static final ProtocolRegistry ALL =
            new ProtocolRegistry(
                    List.of(RaftRules.INSTANCE, QuorumRules.INSTANCE, new MirrorRules()));

    @Test
    void traitsFollowTheOptions() {
        assertThat(mirror().has(Trait.TRANSACTIONS)).isTrue();
        assertThat(mirror().has(Trait.LINEARIZABLE)).isTrue();
        assertThat(Stream.of(Trait.values()).filter(mirror("ack=later")::has))
                .containsExactly(Trait.ONE_ORDER, Trait.LEADER);
    }

    @Test
    void thePoliciesOfTheFirstReleaseHaveTheTraitsThatTheirRulesDeclare() {
        TablePolicy quorum =
                ALL.parse(Map.of("replication", "quorum", "conflict", "lww")).orElseThrow();
        assertThat(Stream.of(Trait.values()).filter(quorum::has))
                .containsExactly(Trait.REQUEST_QUORUMS);
        assertThat(Trait.ofConsensusLog()).allMatch(TablePolicy.DEFAULT::has);
        assertThat(ALL.parse(Map.of()).orElseThrow()).isEqualTo(TablePolicy.DEFAULT);
    }

    @Test
    void printedOptionsGiveTheSamePolicy() {
        TablePolicy policy = mirror("ack= LATER ", "log=on");
        assertThat(policy.replication()).isEqualTo("mirror");
        assertThat(policy.protocolOptions()).hasToString("{ack=later, copies=2, log=on}");
        assertThat(ALL.parse(PolicyOptions.toOptions(policy)).orElseThrow()).isEqualTo(policy);
    }

    @Test
    void whatTheTraitsOrLevelsRuleOutIsRefused() {
        assertThat(ALL.parse(options("ack=later", "consistency=linearizable")).toString())
                .endsWith(
                        "does not support reads at linearizable; nearest valid setting: consistency=eventual");
        assertThat(ALL.parse(options("ack=later", "commit_wait=on")).toString())
                .startsWith("commit_wait=on needs a table with isolation");
        assertThat(
                        DirectoryOptions.parse(options("ack=later", "partitioning=directory"), ALL)
                                .toString())
                .contains("can split");
        assertThat(ALL.parse(Map.of("ack", "now")).toString())
                .startsWith("ack is only valid with replication=mirror");
    }

    @Test
    void aNodeCompletesTheDraftOfAClient() {
        TablePolicy draft = PolicyOptions.draft(options("copies=3")).orElseThrow();
        assertThat(ALL.parse(PolicyOptions.ofRequest(draft, false)).orElseThrow())
                .isEqualTo(mirror("copies=3"));
        assertThat(PolicyOptions.draft(options("copies=3;ack=later")))
                .isInstanceOf(PolicyCheck.Refused.class);
    }

    @Test
    void aClientAltersOptionsThatItDoesNotKnow() {
        TablePolicy draft = AlterRules.apply(mirror("log=on"), Map.of("copies", "3")).orElseThrow();
        assertThat(AlterRules.check(ALL, mirror("log=on"), draft).orElseThrow())
                .isEqualTo(mirror("log=on", "copies=3"));
    }

    @Test
    void anAlterationThatNamesOnlyTheProtocolKeepsItsOptions() {
        TablePolicy copy = mirror("replicas=5").withProtocolText("mirror", Optional.empty());
        assertThat(AlterRules.check(ALL, mirror("copies=3"), copy).orElseThrow())
                .isEqualTo(mirror("copies=3", "replicas=5"));
    }

    @Test
    void fixedOptionsAndTraitsCannotBeAltered() {
        assertThat(ALL.alter(mirror(), Map.of("log", "on")).toString())
                .startsWith("log cannot change: it decides what is stored");
        assertThat(ALL.alter(mirror("ack=later"), Map.of("ack", "now")).toString())
                .endsWith("nearest valid setting: ack=later");
    }

    @Test
    void aRunningChangeKeepsTheOldOptionsForTheReplicas() {
        var change =
                new PolicyChange(
                        new TableId(2),
                        1,
                        PolicyChange.Stage.PREPARE,
                        mirror(),
                        mirror("copies=3"),
                        HybridTime.ZERO);
        assertThat(change.replicaPolicy()).isEqualTo(mirror());
        assertThat(PolicyChangeCodec.INSTANCE.decode(PolicyChangeCodec.INSTANCE.encode(change)))
                .isEqualTo(change);
    }

    @Test
    void theCardHasTheProtocolsOwnLines() {
        assertThat(GuaranteeCard.format("t", new MirrorRules().guarantees(mirror("copies=3"))))
                .startsWith("t: mirror N=3, quorum 3; 12 shards by hash\n")
                .endsWith("\n  trusted     the catalog");
    }

    @Test
    void theRowOfATableEndsWithItsTraitsAndOptions() {
        var table = new TableEntry(new TableId(2), "t", mirror());
        Bytes row = TableEntryCodec.INSTANCE.encode(table);
        byte[] protocol = Bytes.utf8("mirror;OLHMTSR;ack=now;copies=2").toArray();
        assertThat(row.toArray())
                .endsWith(
                        Bytes.wrap(new byte[] {(byte) 0x80, 31})
                                .concat(Bytes.wrap(protocol))
                                .toArray());
        assertThat(TableEntryCodec.INSTANCE.decode(row)).isEqualTo(table);
        assertThat(asOlderClientsRead(row))
                .isEqualTo(TablePolicy.DEFAULT.withProtocolText("mirror", Optional.empty()));
    }

    @Test
    void olderClientsDoNotTakeATableWithoutTransactionsForOneWithThem() {
        var table = new TableEntry(new TableId(2), "t", mirror("ack=later"));
        Bytes row = TableEntryCodec.INSTANCE.encode(table);
        assertThat(asOlderClientsRead(row).quorum()).isPresent();
        assertThat(TableEntryCodec.INSTANCE.decode(row)).isEqualTo(table);
    }

    private static TablePolicy asOlderClientsRead(Bytes row) {
        WireReader in = new WireReader(row);
        in.i64();
        in.text();
        return TablePolicyCodec.INSTANCE.read(in);
    }

    private static TablePolicy mirror(String... options) {
        return ALL.parse(options(options)).orElseThrow();
    }

    private static Map<String, String> options(String... written) {
        Map<String, String> options = new TreeMap<>(Map.of("replication", "mirror"));
        for (String option : written) {
            String[] parts = option.split("=", 2);
            options.put(parts[0], parts[1]);
        }
        return options;
    }
}
