package io.capstan.core.wire;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation.CreateDirectoryTable;
import io.capstan.core.request.AdminOperation.CreatePlacedTable;
import io.capstan.core.request.AdminOperation.DirectoryOperation;
import io.capstan.core.request.AdminOperation.MovePartition;
import io.capstan.core.request.AdminOperation.ResetPartition;
import java.util.ArrayList;
import java.util.List;

/// Encodes the operations on the directories of tables.
enum DirectoryOperationCodec implements Codec<DirectoryOperation> {
    INSTANCE;

    private static final int CREATE_TABLE = 1;
    private static final int MOVE = 2;
    private static final int RESET = 3;

    @Override
    public void write(DirectoryOperation value, WireWriter out) {
        switch (value) {
            case CreateDirectoryTable create -> {
                AdminOperationCodec.writeCreateTable(create.placed().table(), out.u8(CREATE_TABLE));
                JobOperationCodec.writeSettings(create.placed().options(), out);
                PartitionLayoutCodec.INSTANCE.write(create.layout(), out);
            }
            case MovePartition move -> {
                out.u8(MOVE).i64(move.table().value()).text(move.partition());
                JobOperationCodec.writeSettings(move.options(), out);
                out.varint(move.nodes().size());
                move.nodes().forEach(node -> out.i64(node.value()));
            }
            case ResetPartition reset ->
                    out.u8(RESET).i64(reset.table().value()).text(reset.partition());
        }
    }

    @Override
    public DirectoryOperation read(WireReader in) {
        int kind = in.u8();
        return switch (kind) {
            case CREATE_TABLE ->
                    new CreateDirectoryTable(
                            new CreatePlacedTable(
                                    AdminOperationCodec.readCreateTable(in),
                                    JobOperationCodec.settings(in)),
                            PartitionLayoutCodec.INSTANCE.read(in));
            case MOVE ->
                    new MovePartition(
                            new TableId(in.i64()),
                            in.text(),
                            JobOperationCodec.settings(in),
                            nodes(in));
            case RESET -> new ResetPartition(new TableId(in.i64()), in.text());
            default ->
                    throw new MalformedDataException("unknown operation on a directory: " + kind);
        };
    }

    private static List<NodeId> nodes(WireReader in) {
        List<NodeId> nodes = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) nodes.add(new NodeId(in.i64()));
        return nodes;
    }
}
