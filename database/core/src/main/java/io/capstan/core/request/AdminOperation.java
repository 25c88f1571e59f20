package io.capstan.core.request;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.access.RoleChange;
import io.capstan.core.compat.ReleasedServiceCalls;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.shard.Member;
import io.capstan.core.shard.PartitionLayout;
import io.capstan.core.shard.ShardChange;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// An administrative operation. It changes either one shard's replication, and its leader carries
/// it out, or the whole cluster ([ClusterAdminOperation]), and the node that receives the request
/// carries it out.
public sealed interface AdminOperation extends Operation {
    /// Changes the members if the shard's epoch still is `expectedEpoch`. Several changes at once
    /// go through a joint configuration. A learner is promoted only once it has caught up; until
    /// then the request waits, but no longer than its expiry.
    record ChangeMembers(long expectedEpoch, List<MemberChange> changes) implements AdminOperation {
        public ChangeMembers {
            changes = List.copyOf(changes);
        }
    }

    /// Transfers leadership to this voter.
    record TransferLeadership(ReplicaId to) implements AdminOperation {}

    /// What the job of a split or merge asks of a shard's leader. Clients may not send it.
    @Internal
    sealed interface BoundsStep extends AdminOperation {}

    /// Appends the change if the shard's epoch still is `expectedEpoch`. The leader's node sets
    /// `checkedIndex`: the state at this index of the log allows the change.
    @Internal
    record ChangeShard(long expectedEpoch, ShardChange change, long checkedIndex)
            implements BoundsStep {
        public ChangeShard(long expectedEpoch, ShardChange change) {
            this(expectedEpoch, change, 0);
        }

        public ChangeShard checkedAt(long index) {
            return new ChangeShard(expectedEpoch, change, index);
        }
    }

    /// The answer is one row whose value is the routing key that halves the shard's bytes.
    @Internal
    record FindMiddleKey() implements BoundsStep {}

    /// An operation on the whole cluster. The node that receives it computes the changes and
    /// applies them as one conditional write to the system table. It names no table and no shard
    /// and never reaches a replica; a replica that receives one refuses it with `CAP-1405`.
    sealed interface ClusterAdminOperation extends AdminOperation {}

    /// Creates a table. The answer is [Result.Rows] with the row `table/<name>`. `levelNamed` says
    /// whether the caller chose the policy's `consistency`. If not, the cluster's default level
    /// applies, if there is one ([io.capstan.core.policy.LevelResolver#withClusterDefault]).
    record CreateTable(String name, TablePolicy policy, boolean levelExplicit)
            implements ClusterAdminOperation {
        /// Creates a table with exactly this policy.
        public CreateTable(String name, TablePolicy policy) {
            this(name, policy, true);
        }
    }

    /// Begins to change a table's policy, if that still is `from`. The answer is [Result.Rows] with
    /// the row `table_policy/<id>`; the change continues after it. A request for the policy that
    /// the latest change leads to returns that change.
    record AlterTable(String name, TablePolicy from, TablePolicy to)
            implements ClusterAdminOperation {}

    /// Drops a table by deleting its row and those of its shards. Every node then closes its
    /// replicas and frees their storage. The answer is [Result.Rows] with the deleted row.
    record DropTable(String name) implements ClusterAdminOperation {}

    /// Asks for sizes and loads. The node that receives the request asks the other live nodes, and
    /// leaves out those that do not answer in time. It changes nothing, and needs no majority.
    ///
    /// A node that does not support [io.capstan.core.format.Feature#SHARD_STATISTICS] does not
    /// answer at all, so clients look at the cluster's version first.
    @Internal
    sealed interface StatisticsRequest extends ClusterAdminOperation {

        /// The answer is [Result.Rows], with a [io.capstan.core.statistics.NodeStatistics] for each
        /// node whose id is greater than `after`. Its continuation is the next `after`.
        ///
        /// With a `table`, the reports have only its replicas, and nothing about disks. Without
        /// `withKeys` they have no [io.capstan.core.statistics.SplitKeys].
        @Internal
        record ReadStatistics(Optional<TableId> table, boolean withKeys, NodeId after)
                implements StatisticsRequest {}

        /// The answer is [Result.Rows] with one row, whose value is the estimated number of bytes
        /// of one copy of these routing keys. It has no row if no replica of some shard has
        /// answered.
        @Internal
        record ReadSize(TableId table, List<KeyRange> ranges) implements StatisticsRequest {

            /// More are refused with `CAP-1404`.
            public static final int MAX_RANGES = 256;

            public ReadSize {
                ranges = List.copyOf(ranges);
            }
        }
    }

    /// The public form of a [ServiceCall]. Nodes translate it when it arrives.
    @Internal
    record SagaRequest(Bytes body) implements ClusterAdminOperation {
        /// The call of a standing job may have credentials.
        @Override
        public String toString() {
            return "SagaRequest[body="
                    + (ReleasedServiceCalls.isOfJob(this) ? "a job's call" : body)
                    + "]";
        }
    }

    /// Like [DropTable], if the name still belongs to this id.
    @Internal
    record DropTableWithId(TableId id, String name) implements ClusterAdminOperation {}

    /// Renames the tables of a SQL database, all or none, if they still have these ids.
    @Internal
    record RenameTables(List<Table> tables) implements ClusterAdminOperation {
        /// More do not fit into one write to the system table, and are refused.
        public static final int MAX_TABLES = 128;

        public record Table(TableId id, String from, String to) {}

        public RenameTables {
            tables = List.copyOf(tables);
        }
    }

    /// Moves everything that `node` holds to `replacement`, then removes `node` from the cluster
    /// permanently. This is a job that continues after the answer. The node may be alive or lost;
    /// its replacement must be alive and hold no replica of the same shards. The answer is
    /// [Result.Rows] with the row `job/<id>` ([io.capstan.core.catalog.JobEntry]). A repeated
    /// request while the job runs returns the same row; if the node is not alive by then, the row
    /// now says that it is lost.
    record ReplaceNode(NodeId node, NodeId replacement) implements ClusterAdminOperation {}

    /// Like [ReplaceNode], but each shard moves to the live node that the placement chooses for it.
    record RemoveNode(NodeId node) implements ClusterAdminOperation {}

    /// Raise the cluster's version to `version` once every member's program supports it. The answer
    /// is [Result.Rows] with the row `cluster/wanted-version`; the raising goes on after it. Only
    /// nodes that support more than version 1 know this request.
    record RaiseVersion(int version) implements ClusterAdminOperation {}

    /// Changes users and roles, in order, and all or nothing. Only secure nodes accept it.
    record ChangeRoles(List<RoleChange> changes) implements ClusterAdminOperation {
        public ChangeRoles {
            changes = List.copyOf(changes);
        }
    }

    /// Like `table`, for a cluster that has too few nodes for three replicas: the table gets them
    /// when the system group does, unless somebody has altered its replicas by then.
    @Internal
    record CreateGrowingTable(CreateTable table) implements ClusterAdminOperation {}

    /// Like `table`, with the options of a [io.capstan.core.locality.Placement].
    @Internal
    record CreatePlacedTable(CreateTable table, SortedMap<String, String> options)
            implements ClusterAdminOperation {
        public CreatePlacedTable {
            options = Collections.unmodifiableSortedMap(new TreeMap<>(options));
        }
    }

    /// Changes options of a table's [io.capstan.core.locality.Placement]. The balancer then moves
    /// its replicas and leaders.
    @Internal
    record PlaceTable(String name, SortedMap<String, String> options)
            implements ClusterAdminOperation {
        public PlaceTable {
            options = Collections.unmodifiableSortedMap(new TreeMap<>(options));
        }
    }

    /// Creates a table with `partitioning=directory`, or changes its directory.
    @Internal
    sealed interface DirectoryOperation extends ClusterAdminOperation {}

    /// Like [CreatePlacedTable]; the policy is that of a range table.
    @Internal
    record CreateDirectoryTable(CreatePlacedTable placed, PartitionLayout layout)
            implements DirectoryOperation {}

    /// Changes one entry. The answer is [Result.Rows] with the row `task/<id>` of the job that
    /// moves the partition.
    @Internal
    sealed interface DirectoryChange extends DirectoryOperation {
        TableId table();

        String partition();
    }

    /// Changes options of a partition's placement, or keeps it on `nodes` if there are any.
    @Internal
    record MovePartition(
            TableId table, String partition, SortedMap<String, String> options, List<NodeId> nodes)
            implements DirectoryChange {
        public MovePartition {
            options = Collections.unmodifiableSortedMap(new TreeMap<>(options));
            nodes = List.copyOf(nodes);
        }
    }

    /// Deletes a partition's entry, and moves it to the table's placement.
    @Internal
    record ResetPartition(TableId table, String partition) implements DirectoryChange {}

    /// Starts a split or merge. The answer is [Result.Rows] with the row `task/<id>` of its job.
    @Internal
    sealed interface BoundsRequest extends ClusterAdminOperation {
        TableId table();
    }

    /// Makes a shard begin at this key; in a hash table, at its hash.
    @Internal
    record SplitTable(TableId table, Bytes key) implements BoundsRequest {}

    /// Splits the shard in the middle of its bytes. It must still end at `until`, so that a
    /// repeated request does not split it again.
    @Internal
    record SplitShard(TableId table, ShardId shard, Bytes until) implements BoundsRequest {}

    /// Merges the next shard into `left`, if that still ends at `until`.
    @Internal
    record MergeShards(TableId table, ShardId left, Bytes until) implements BoundsRequest {}

    /// Starts or controls a job, or changes the settings by which the cluster starts jobs itself.
    /// If it concerns a job, the answer is [Result.Rows] with the row `task/<id>`.
    @Internal
    sealed interface JobOperation extends ClusterAdminOperation {}

    @Internal
    record ControlJob(long id, Action action) implements JobOperation {
        public enum Action {
            PAUSE,
            RESUME,
            CANCEL
        }
    }

    /// Changes options of a table's policy by an online copy, if the name still has this id. A
    /// request for the policy that the table's copy has returns that copy's job.
    @Internal
    record CopyTable(TableId id, String name, SortedMap<String, String> options)
            implements JobOperation {

        public CopyTable {
            options = Collections.unmodifiableSortedMap(new TreeMap<>(options));
        }
    }

    /// Moves the replica of a shard from one node to another.
    @Internal
    record MoveReplica(ShardId shard, NodeId from, NodeId to) implements JobOperation {}

    /// Makes the replica on this node the leader of its shard.
    @Internal
    record MoveLeader(ShardId shard, NodeId to) implements JobOperation {}

    /// Moves all replicas off the node, which stays a member and gets no new ones.
    @Internal
    record DrainNode(NodeId node) implements JobOperation {}

    /// Lets a drained node get replicas again.
    @Internal
    record UndrainNode(NodeId node) implements JobOperation {}

    /// Changes settings of the cluster by their names, all or none.
    @Internal
    record ChangeSettings(SortedMap<String, String> values) implements JobOperation {
        public ChangeSettings {
            values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
        }
    }

    /// A change of one member.
    sealed interface MemberChange {
        ReplicaId replica();

        /// Makes this replica a voter. A new replica is a learner until it has caught up.
        record AddVoter(Member member) implements MemberChange {
            @Override
            public ReplicaId replica() {
                return member.replica();
            }
        }

        /// Adds a non-voting replica; in a leaderless table, a spare.
        record AddLearner(Member member) implements MemberChange {
            @Override
            public ReplicaId replica() {
                return member.replica();
            }
        }

        record Remove(ReplicaId replica) implements MemberChange {}

        /// Removes a replica that will never answer again. Nobody waits for data that only it may
        /// have.
        record RemoveLost(ReplicaId replica) implements MemberChange {}
    }
}
