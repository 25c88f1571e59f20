package io.capstan.core.locality;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.PolicyChangeCodec;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.compat.TableEntryCodec;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.policy.PlacementCard;
import io.capstan.core.policy.PolicyChange;
import io.capstan.core.policy.PolicyCheck;
import io.capstan.core.policy.PolicyOptions;
import io.capstan.core.quorum.ReplicaCount;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.ReplicaCountCodec;
import io.capstan.core.wire.TablePolicyCodec;
import io.capstan.core.wire.WireReader;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/// Nodes 1 to 4 are in `eu`, 5 to 7 in `us`, each in a zone of its own; 8 names no region. A
/// replica has the number of its node, and a string of digits names several.
class LocalMajorityTest {
    private static final TableId TABLE = new TableId(2);
    private static final String LOCAL = "read_quorum=local_majority write_quorum=local_majority";

    private static Localities localities() {
        SortedMap<NodeId, Locality> all = new TreeMap<>();
        for (int i = 1; i <= 7; i++)
            all.put(new NodeId(i), new Locality(i <= 4 ? "eu" : "us", "z" + i));
        return new Localities(all);
    }

    private static SortedSet<ReplicaId> ids(String digits) {
        return new TreeSet<>(digits.chars().mapToObj(digit -> new ReplicaId(digit - '0')).toList());
    }

    private static ShardDescriptor shard(String voters, String outgoing) {
        List<Member> members =
                ids(voters + outgoing).stream()
                        .map(id -> new Member(id, new NodeId(id.value())))
                        .toList();
        var configuration = new Configuration(ids(voters), ids(outgoing), ids(""), ids(""));
        return new ShardDescriptor(
                new ShardId(2), TABLE, Partitioning.RANGE, KeyRange.ALL, 1, members, configuration);
    }

    private static LocalMajority inEurope(String voters, String outgoing) {
        return new LocalMajority(localities(), "eu", shard(voters, outgoing));
    }

    private static PolicyCheck parse(String options) {
        SortedMap<String, String> all = new TreeMap<>();
        for (String pair : ("replication=quorum conflict=lww " + options).split(" ", -1))
            all.put(pair.split("=", 2)[0], pair.split("=", 2)[1]);
        return PolicyOptions.parse(all);
    }

    private static TablePolicy policy(String options) {
        return parse(options).orElseThrow();
    }

    private static PolicyChange change(String from, String to) {
        return new PolicyChange(
                TABLE, 3, PolicyChange.Stage.PREPARE, policy(from), policy(to), HybridTime.ZERO);
    }

    private static String card(String voters) {
        TablePolicy policy = policy(LOCAL + " replicas=" + voters.length());
        return new PlacementCard(
                        localities(), TABLE, policy, Placement.NONE, List.of(shard(voters, "")))
                .lines();
    }

    @Test
    void onlyTheReplicasOfTheRegionCount() {
        assertThat(inEurope("123568", "").isMetBy(ids("13"))).isTrue();
        assertThat(inEurope("123568", "").isMetBy(ids("1568"))).isFalse();
        assertThat(LocalMajority.at(new NodeId(8), localities(), shard("8", "")).isMetBy(ids("8")))
                .isFalse();
    }

    @Test
    void whileMembersChangeTheOldAndTheNewOnesCount() {
        LocalMajority moving = inEurope("1245", "1235");
        assertThat(moving.isMetBy(ids("13"))).isFalse();
        assertThat(moving.isMetBy(ids("14"))).isFalse();
        assertThat(moving.choose(ids("4"), moving.shard().members().reversed()))
                .extracting(Member::replica)
                .containsExactlyInAnyOrderElementsOf(ids("23"));
    }

    @Test
    void aRegionThatGetsItsFirstReplicaOrLosesItsLastHasNoQuorum() {
        assertThat(inEurope("15", "56").isMetBy(ids("156"))).isFalse();
        assertThat(inEurope("56", "15").isMetBy(ids("156"))).isFalse();
    }

    @Test
    void policiesThatNeedOverlappingQuorumsOrSparesAreRefused() {
        for (String other : List.of("consistency=linearizable", "conditional=on", "sloppy=on"))
            assertThat(parse(LOCAL + " " + other).toString()).contains("local_majority");
        assertThat(parse("read_quorum=local_majority write_quorum=all consistency=linearizable"))
                .isInstanceOf(PolicyCheck.Refused.class);
    }

    @Test
    void theCardCountsWhatEachRegionHolds() {
        assertThat(card("123567"))
                .contains("survives the loss of any one zone")
                .contains("lose writes with the loss of region=eu or region=us");
        assertThat(card("1235")).contains("lose writes with the loss of region=us,zone=z5");
        assertThat(card("123")).contains("local_majority through nodes in region=us");
    }

    @Test
    void theStepFromOneToALocalMajorityComparesTheReplicas() {
        assertThat(change("read_quorum=one write_quorum=one", LOCAL).next(HybridTime.ZERO).stage())
                .isEqualTo(PolicyChange.Stage.COMPARE);
    }

    @Test
    void olderClientsReadOneInTheRowOfATable() {
        TableEntry table = new TableEntry(TABLE, "t", policy("write_quorum=local_majority"));
        Bytes row = TableEntryCodec.INSTANCE.encode(table);
        Bytes older =
                TableEntryCodec.INSTANCE.encode(
                        new TableEntry(TABLE, "t", policy("write_quorum=one")));
        assertThat(row).isEqualTo(older.concat(Bytes.wrap(new byte[] {2})));
        assertThat(TableEntryCodec.INSTANCE.decode(row)).isEqualTo(table);
    }

    @Test
    void olderClientsReadOneInTheRowOfAChange() {
        PolicyChange change = change("read_quorum=local_majority", LOCAL);
        Bytes row = PolicyChangeCodec.INSTANCE.encode(change);
        WireReader older = new WireReader(row);
        assertThat(List.of(older.i64(), older.varint(), (long) older.u8()))
                .containsExactly(2L, 0xd_0000_0000_0003L, 0L);
        assertThat(TablePolicyCodec.INSTANCE.read(older)).isEqualTo(policy("read_quorum=one"));
        assertThat(PolicyChangeCodec.INSTANCE.decode(row)).isEqualTo(change);
    }

    @Test
    void aRequestNamesItInOneByte() {
        Bytes golden = Bytes.wrap(new byte[] {5});
        assertThat(ReplicaCountCodec.INSTANCE.encode(ReplicaCount.LOCAL_MAJORITY))
                .isEqualTo(golden);
        assertThat(ReplicaCountCodec.INSTANCE.decode(golden))
                .isEqualTo(ReplicaCount.LOCAL_MAJORITY);
    }
}
