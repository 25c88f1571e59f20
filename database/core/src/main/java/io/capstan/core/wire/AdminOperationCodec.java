package io.capstan.core.wire;

import io.capstan.core.Bytes;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ReplicaId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.AdminOperation.MemberChange;
import io.capstan.core.request.AdminOperation.RenameTables;

/// Encodes administrative operations.
public enum AdminOperationCodec implements Codec<AdminOperation> {
    INSTANCE;

    private static final int CHANGE_MEMBERS = 1;
    private static final int TRANSFER_LEADERSHIP = 2;
    private static final int CREATE_TABLE = 3;
    private static final int DROP_TABLE = 4;
    private static final int STATISTICS = 30;
    private static final int REPLACE_NODE = 5;
    private static final int REMOVE_NODE = 6;
    private static final int RAISE_VERSION = 7;
    private static final int CHANGE_ROLES = 9;
    private static final int ALTER_TABLE = 10;
    private static final int DROP_TABLE_WITH_ID = 11;
    private static final int RENAME_TABLES = 12;
    private static final int CHANGE_SHARD = 13;
    private static final int FIND_MIDDLE_KEY = 14;
    private static final int SPLIT_TABLE = 15;
    private static final int SPLIT_SHARD = 16;
    private static final int MERGE_SHARDS = 17;
    private static final int JOB_OPERATION = 20;
    private static final int CREATE_GROWING_TABLE = 21;
    private static final int CREATE_PLACED_TABLE = 40;
    private static final int PLACE_TABLE = 41;
    private static final int DIRECTORY_OPERATION = 50;
    private static final int SAGA_REQUEST = 70;

    @Override
    public void write(AdminOperation value, WireWriter out) {
        switch (value) {
            case AdminOperation.ChangeMembers change -> {
                out.u8(CHANGE_MEMBERS).varint(change.expectedEpoch());
                ListCodec.write(change.changes(), MemberChangeCodec.INSTANCE, out);
            }
            case AdminOperation.ChangeShard step -> {
                out.u8(CHANGE_SHARD).varint(step.expectedEpoch());
                ShardChangeCodec.INSTANCE.write(step.change(), out);
                out.varint(step.checkedIndex());
            }
            case AdminOperation.FindMiddleKey unused -> out.u8(FIND_MIDDLE_KEY);
            case AdminOperation.SplitTable(TableId table, Bytes key) ->
                    out.u8(SPLIT_TABLE).i64(table.value()).bytes(key);
            case AdminOperation.SplitShard(TableId table, ShardId shard, Bytes until) ->
                    out.u8(SPLIT_SHARD).i64(table.value()).i64(shard.value()).bytes(until);
            case AdminOperation.MergeShards(TableId table, ShardId left, Bytes until) ->
                    out.u8(MERGE_SHARDS).i64(table.value()).i64(left.value()).bytes(until);
            case AdminOperation.TransferLeadership transfer ->
                    out.u8(TRANSFER_LEADERSHIP).i64(transfer.to().value());
            case AdminOperation.CreateTable(
                            String name,
                            TablePolicy policy,
                            boolean levelNamed) -> {
                TablePolicyCodec.INSTANCE.write(policy, out.u8(CREATE_TABLE).text(name));
                out.bool(levelNamed);
            }
            case AdminOperation.AlterTable(String name, TablePolicy from, TablePolicy to) -> {
                TablePolicyCodec.INSTANCE.write(from, out.u8(ALTER_TABLE).text(name));
                TablePolicyCodec.INSTANCE.write(to, out);
            }
            case AdminOperation.CreateGrowingTable(AdminOperation.CreateTable table) ->
                    writeCreateTable(table, out.u8(CREATE_GROWING_TABLE));
            case AdminOperation.CreatePlacedTable create -> {
                writeCreateTable(create.table(), out.u8(CREATE_PLACED_TABLE));
                JobOperationCodec.writeSettings(create.options(), out);
            }
            case AdminOperation.PlaceTable place ->
                    JobOperationCodec.writeSettings(
                            place.options(), out.u8(PLACE_TABLE).text(place.name()));
            case AdminOperation.DirectoryOperation operation ->
                    DirectoryOperationCodec.INSTANCE.write(operation, out.u8(DIRECTORY_OPERATION));
            case AdminOperation.JobOperation job ->
                    JobOperationCodec.INSTANCE.write(job, out.u8(JOB_OPERATION));
            case AdminOperation.SagaRequest(Bytes body) -> out.u8(SAGA_REQUEST).bytes(body);
            case AdminOperation.DropTable(String name) -> out.u8(DROP_TABLE).text(name);
            case AdminOperation.StatisticsRequest request ->
                    StatisticsRequestCodec.INSTANCE.write(request, out.u8(STATISTICS));
            case AdminOperation.DropTableWithId(TableId id, String name) ->
                    out.u8(DROP_TABLE_WITH_ID).i64(id.value()).text(name);
            case RenameTables rename ->
                    ListCodec.write(rename.tables(), RenameCodec.INSTANCE, out.u8(RENAME_TABLES));
            case AdminOperation.ReplaceNode(NodeId node, NodeId replacement) ->
                    out.u8(REPLACE_NODE).i64(node.value()).i64(replacement.value());
            case AdminOperation.RemoveNode(NodeId node) -> out.u8(REMOVE_NODE).i64(node.value());
            case AdminOperation.RaiseVersion(int version) -> out.u8(RAISE_VERSION).varint(version);
            case AdminOperation.ChangeRoles roles ->
                    ListCodec.write(
                            roles.changes(), RoleChangeCodec.INSTANCE, out.u8(CHANGE_ROLES));
        }
    }

    @Override
    public AdminOperation read(WireReader in) {
        int kind = in.u8();
        return switch (kind) {
            case CHANGE_MEMBERS ->
                    new AdminOperation.ChangeMembers(
                            in.varint(), ListCodec.read(in, MemberChangeCodec.INSTANCE));
            case CHANGE_SHARD ->
                    new AdminOperation.ChangeShard(
                            in.varint(), ShardChangeCodec.INSTANCE.read(in), in.varint());
            case FIND_MIDDLE_KEY -> new AdminOperation.FindMiddleKey();
            case SPLIT_TABLE -> new AdminOperation.SplitTable(new TableId(in.i64()), in.bytes());
            case SPLIT_SHARD ->
                    new AdminOperation.SplitShard(
                            new TableId(in.i64()), new ShardId(in.i64()), in.bytes());
            case MERGE_SHARDS ->
                    new AdminOperation.MergeShards(
                            new TableId(in.i64()), new ShardId(in.i64()), in.bytes());
            case TRANSFER_LEADERSHIP ->
                    new AdminOperation.TransferLeadership(new ReplicaId(in.i64()));
            case CREATE_TABLE -> readCreateTable(in);
            case CREATE_GROWING_TABLE -> new AdminOperation.CreateGrowingTable(readCreateTable(in));
            case CREATE_PLACED_TABLE ->
                    new AdminOperation.CreatePlacedTable(
                            readCreateTable(in), JobOperationCodec.settings(in));
            case PLACE_TABLE ->
                    new AdminOperation.PlaceTable(in.text(), JobOperationCodec.settings(in));
            case DIRECTORY_OPERATION -> DirectoryOperationCodec.INSTANCE.read(in);
            case JOB_OPERATION -> JobOperationCodec.INSTANCE.read(in);
            case ALTER_TABLE ->
                    new AdminOperation.AlterTable(
                            in.text(),
                            TablePolicyCodec.INSTANCE.read(in),
                            TablePolicyCodec.INSTANCE.read(in));
            case SAGA_REQUEST -> new AdminOperation.SagaRequest(in.bytes());
            case DROP_TABLE -> new AdminOperation.DropTable(in.text());
            case STATISTICS -> StatisticsRequestCodec.INSTANCE.read(in);
            case DROP_TABLE_WITH_ID ->
                    new AdminOperation.DropTableWithId(new TableId(in.i64()), in.text());
            case RENAME_TABLES -> new RenameTables(ListCodec.read(in, RenameCodec.INSTANCE));
            case REPLACE_NODE ->
                    new AdminOperation.ReplaceNode(new NodeId(in.i64()), new NodeId(in.i64()));
            case REMOVE_NODE -> new AdminOperation.RemoveNode(new NodeId(in.i64()));
            case CHANGE_ROLES ->
                    new AdminOperation.ChangeRoles(ListCodec.read(in, RoleChangeCodec.INSTANCE));
            case RAISE_VERSION -> new AdminOperation.RaiseVersion(in.varintAsInt());
            default ->
                    throw new MalformedDataException(
                            "unknown kind of administrative operation: " + kind);
        };
    }

    static void writeCreateTable(AdminOperation.CreateTable table, WireWriter out) {
        TablePolicyCodec.INSTANCE.write(table.policy(), out.text(table.name()));
        out.bool(table.levelExplicit());
    }

    static AdminOperation.CreateTable readCreateTable(WireReader in) {
        return new AdminOperation.CreateTable(
                in.text(), TablePolicyCodec.INSTANCE.read(in), in.bool());
    }

    private enum RenameCodec implements Codec<RenameTables.Table> {
        INSTANCE;

        @Override
        public void write(RenameTables.Table value, WireWriter out) {
            out.i64(value.id().value()).text(value.from()).text(value.to());
        }

        @Override
        public RenameTables.Table read(WireReader in) {
            return new RenameTables.Table(new TableId(in.i64()), in.text(), in.text());
        }
    }

    /// Encodes the change of one member.
    enum MemberChangeCodec implements Codec<MemberChange> {
        INSTANCE;

        private static final int ADD_VOTER = 1;
        private static final int ADD_LEARNER = 2;
        private static final int REMOVE = 3;
        private static final int GIVE_UP = 4;

        @Override
        public void write(MemberChange value, WireWriter out) {
            switch (value) {
                case MemberChange.AddVoter add ->
                        MemberCodec.INSTANCE.write(add.member(), out.u8(ADD_VOTER));
                case MemberChange.AddLearner add ->
                        MemberCodec.INSTANCE.write(add.member(), out.u8(ADD_LEARNER));
                case MemberChange.Remove remove -> out.u8(REMOVE).i64(remove.replica().value());
                case MemberChange.RemoveLost lost -> out.u8(GIVE_UP).i64(lost.replica().value());
            }
        }

        @Override
        public MemberChange read(WireReader in) {
            int kind = in.u8();
            return switch (kind) {
                case ADD_VOTER -> new MemberChange.AddVoter(MemberCodec.INSTANCE.read(in));
                case ADD_LEARNER -> new MemberChange.AddLearner(MemberCodec.INSTANCE.read(in));
                case REMOVE -> new MemberChange.Remove(new ReplicaId(in.i64()));
                case GIVE_UP -> new MemberChange.RemoveLost(new ReplicaId(in.i64()));
                default ->
                        throw new MalformedDataException("unknown kind of member change: " + kind);
            };
        }
    }
}
