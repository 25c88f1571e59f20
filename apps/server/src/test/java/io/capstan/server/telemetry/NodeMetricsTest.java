package io.capstan.server.telemetry;

import static org.assertj.core.api.Assertions.assertThat;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.consistency.Consistency;
import io.capstan.core.consistency.ReadPosition;
import io.capstan.core.consistency.SessionToken;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.ClientId;
import io.capstan.core.id.ClusterId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.RequestId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.Condition;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.NodeOutcome;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Outcome;
import io.capstan.core.request.Query;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.request.RequestTag;
import io.capstan.core.request.Result;
import io.capstan.core.shard.Configuration;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.Partitioning;
import io.capstan.core.shard.ShardDescriptor;
import io.capstan.core.statistics.Load;
import io.capstan.core.statistics.NodeStatistics;
import io.capstan.core.statistics.ReplicaStatistics;
import io.capstan.core.statistics.SplitKeys;
import io.capstan.core.time.HybridTime;
import io.capstan.core.trace.TraceContext;
import io.capstan.kernel.actor.ActorAddress;
import io.capstan.kernel.actor.ActorStatus;
import io.capstan.kernel.actor.Liveness;
import io.capstan.kernel.actor.ReplicaRole;
import io.capstan.kernel.actor.ResourcePressure;
import io.capstan.kernel.time.TimeInterval;
import io.capstan.node.host.HostMetrics;
import io.capstan.node.host.NodeStatus;
import io.capstan.node.host.VersionStatus;
import io.capstan.node.overload.OverloadStatus;
import io.capstan.node.replica.MemoryUsage;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/// Tests the exported metrics, and that the number of series is bounded.
class NodeMetricsTest {
    private static final int SERIES_AT_MOST = 2_000;
    private static final NodeId SELF = new NodeId(1);
    private static final RequestTag TAG =
            new RequestTag(new RequestId(new ClientId(1), 1), 1, HybridTime.ZERO);

    private final LatestStatus latestStatus = new LatestStatus();
    private final DisplayNames names = new DisplayNames();
    private final NodeMetrics metrics = new NodeMetrics(latestStatus, names);

    private static Request request(Operation ask, Consistency level) {
        return new Request(
                TAG,
                NodeId.client(1),
                new TableId(2),
                ShardId.NONE,
                0,
                level,
                SessionToken.NONE,
                TraceContext.NONE,
                ask);
    }

    private static List<Operation> asks() {
        return List.of(
                new Command.ConditionalWrite(TAG, List.of(), List.of()),
                new Command.ConditionalWrite(
                        TAG, List.of(new Condition.Absent(Bytes.utf8("k"))), List.of()),
                new Query.Get(List.of()),
                new Query.Scan(Bytes.EMPTY, Bytes.EMPTY, 1, Bytes.EMPTY),
                new Query.Digest(ReplicaId.NONE, HybridTime.ZERO, Bytes.EMPTY, 1),
                new AdminOperation.DropTable("t"));
    }

    private static List<Consistency> levels() {
        return List.of(
                Consistency.LINEARIZABLE,
                new Consistency.Bounded(Duration.ofSeconds(1)),
                new Consistency.Bounded(Duration.ofSeconds(2)),
                new Consistency.Causal(),
                new Consistency.ReadYourWrites(),
                new Consistency.MonotonicReads(),
                Consistency.EVENTUAL);
    }

    private static List<NodeOutcome> outcomes() {
        List<NodeOutcome> all = new ArrayList<>();
        all.add(
                new Outcome.Done(
                        Result.WRITTEN,
                        new ShardId(2),
                        ReadPosition.atIndex(1, HybridTime.ZERO),
                        HybridTime.ZERO));
        all.add(new Outcome.Unknown("who knows"));
        for (ErrorCode code : ErrorCode.values()) all.add(new Refusal(code, "no"));
        return all;
    }

    private static NodeStatus status(int shards, int nodes) {
        List<NodeStatus.ReplicaStatus> replicas = new ArrayList<>();
        for (int i = 0; i < shards; i++) replicas.add(leader(new ShardId(i + 1), nodes));
        List<NodeStatus.PeerStatus> peers = new ArrayList<>();
        for (int i = 2; i <= nodes; i++)
            peers.add(
                    new NodeStatus.PeerStatus(
                            new NodeId(i),
                            "n" + i,
                            "h:" + i,
                            "",
                            Liveness.SUSPECTED,
                            Optional.empty(),
                            "",
                            Optional.empty()));
        return new NodeStatus(
                SELF,
                "n1",
                new ClusterId(9),
                3,
                1,
                "",
                ResourcePressure.Level.NORMAL,
                replicas,
                List.of(),
                peers,
                VersionStatus.FIRST,
                List.of(),
                OverloadStatus.IDLE,
                NodeStatus.ClockStatus.NORMAL,
                Map.of());
    }

    private static NodeStatus.ReplicaStatus leader(ShardId shard, int nodes) {
        List<Member> members = new ArrayList<>();
        List<ActorStatus.PeerProgress> peers = new ArrayList<>();
        for (int i = 1; i <= Math.min(nodes, 9); i++) {
            members.add(new Member(new ReplicaId(i), new NodeId(i)));
            if (i > 1) peers.add(new ActorStatus.PeerProgress(new NodeId(i), 30 + i));
        }
        ShardDescriptor descriptor =
                new ShardDescriptor(
                        shard,
                        new TableId(2),
                        Partitioning.HASH,
                        KeyRange.ALL,
                        1,
                        members,
                        Configuration.ofVoters(members.stream().map(Member::replica).toList()));
        return new NodeStatus.ReplicaStatus(
                new ActorAddress(SELF, shard, new ReplicaId(1)),
                descriptor,
                new ActorStatus(ReplicaRole.LEADER, 7, 40, 39, 41, SELF, "", peers),
                "");
    }

    private static LatestStatus.Snapshot standing(NodeStatus status) {
        return new LatestStatus.Snapshot(
                status,
                new HostMetrics(
                        11,
                        12,
                        13,
                        14,
                        15,
                        16,
                        17,
                        18,
                        19,
                        20,
                        21,
                        22,
                        23,
                        MemoryUsage.NONE,
                        new TimeInterval(0, 500),
                        40,
                        0));
    }

    /// Each table has one replica: the higher its id, the larger and the less busy it is.
    private static NodeStatistics tables(int count) {
        List<ReplicaStatistics> replicas = new ArrayList<>();
        for (int i = 1; i <= count; i++)
            replicas.add(
                    new ReplicaStatistics(
                            new ShardId(i),
                            new TableId(i),
                            1,
                            true,
                            i,
                            new Load(count - i, 1, 0),
                            SplitKeys.NONE));
        return new NodeStatistics(SELF, 0, 30, 100, replicas);
    }

    private List<String> series() {
        return metrics.scrape().lines().filter(line -> !line.startsWith("#")).toList();
    }

    @Test
    void theNumberOfSeriesIsBounded() {
        for (Operation ask : asks())
            for (Consistency level : levels())
                for (NodeOutcome outcome : outcomes())
                    metrics.answered(request(ask, level), outcome, 1_000);
        for (int i = 1; i <= 1_000; i++) metrics.elected(new ShardId(i));
        latestStatus.publish(standing(status(1_000, 100)));
        latestStatus.publish(tables(1_000));

        assertThat(series()).hasSizeLessThan(SERIES_AT_MOST);
        assertThat(series())
                .contains(
                        "capstan_shard_count 1000.0",
                        "capstan_shard_led 1000.0",
                        "capstan_shard_untold " + (1_000.0 - ShardMetrics.MAX_SHARDS),
                        "capstan_replication_elections_total{shard=\"other\"} "
                                + (1_000.0 - ShardMetrics.MAX_SHARDS));
    }

    @Test
    void hostFiguresAreExportedByName() {
        latestStatus.publish(standing(status(1, 3)));

        assertThat(series())
                .contains(
                        "capstan_host_turns_total 11.0",
                        "capstan_network_frames_total{direction=\"in\"} 12.0",
                        "capstan_network_frames_total{direction=\"out\"} 13.0",
                        "capstan_host_inbox_frames 14.0",
                        "capstan_request_active 16.0",
                        "capstan_request_waiting 17.0",
                        "capstan_wal_size_bytes 18.0",
                        "capstan_wal_segments 19.0",
                        "capstan_storage_unflushed_bytes 20.0",
                        "capstan_storage_row_lookups_total{result=\"hit\"} 21.0",
                        "capstan_storage_row_lookups_total{result=\"miss\"} 22.0",
                        "capstan_storage_row_cache_bytes 23.0",
                        "capstan_clock_uncertainty_seconds 0.25",
                        "capstan_clock_behind_seconds 0.04",
                        "capstan_member_state{member=\"n2\"} 1.0",
                        "capstan_replication_is_leader{shard=\"s1\",table=\"t2\"} 1.0",
                        "capstan_replication_term{shard=\"s1\",table=\"t2\"} 7.0",
                        "capstan_replication_commit_index{shard=\"s1\",table=\"t2\"} 40.0",
                        "capstan_replication_applied_index{shard=\"s1\",table=\"t2\"} 39.0",
                        "capstan_replication_follower_lag{follower=\"n2\",shard=\"s1\",table=\"t2\"} 9.0");
    }

    @Test
    void theLargestAndBusiestTablesHaveSeriesAndTheRestOneSum() {
        names.tablesChanged(
                List.of(new TableEntry(new TableId(100), "orders", TablePolicy.DEFAULT)));
        latestStatus.publish(tables(100));
        assertThat(series())
                .contains(
                        "capstan_table_size_bytes{table=\"t100\",table_name=\"orders\"} 100.0",
                        "capstan_table_reads_per_second{table=\"t2\",table_name=\"\"} 98.0",
                        "capstan_table_writes_per_second{table=\"other\",table_name=\"\"} 68.0",
                        "capstan_shard_largest_bytes 100.0",
                        "capstan_shard_busiest_requests_per_second 100.0",
                        "capstan_disk_free_bytes 30.0",
                        "capstan_disk_size_bytes 100.0");
    }

    @Test
    void anExpiredCertificateHasANegativeRemainder() {
        assertThat(series()).contains("capstan_certificate_remaining_seconds +Inf");
        metrics.certificateExpires(Instant.EPOCH);
        assertThat(series())
                .anyMatch(line -> line.startsWith("capstan_certificate_remaining_seconds -"));
    }

    @Test
    void aRemovedShardIsNoLongerExported() {
        latestStatus.publish(standing(status(2, 3)));
        assertThat(series()).anyMatch(line -> line.contains("shard=\"s2\""));

        latestStatus.publish(standing(status(1, 3)));

        assertThat(series()).noneMatch(line -> line.contains("shard=\"s2\""));
    }

    @Test
    void requestsAreCountedByOperationLevelAndOutcome() {
        Request get = request(new Query.Get(List.of()), new Consistency.Causal());
        metrics.answered(get, new Refusal(ErrorCode.OVERLOADED, "no"), 2_000_000);

        assertThat(series())
                .contains(
                        "capstan_request_rejected_total{reason=\"overloaded\"} 1.0",
                        "capstan_request_duration_seconds_count{consistency=\"causal\","
                                + "operation=\"get\",outcome=\"refused\"} 1",
                        "capstan_request_duration_seconds_bucket{consistency=\"causal\","
                                + "operation=\"get\",outcome=\"refused\",le=\"0.001\"} 0",
                        "capstan_request_duration_seconds_bucket{consistency=\"causal\","
                                + "operation=\"get\",outcome=\"refused\",le=\"0.0025\"} 1");
    }
}
