package io.capstan.core.wire;

import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.Operation;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;

/// Encodes requests, the body of an [Envelope#REQUEST].
public enum RequestCodec implements Codec<Request> {
    INSTANCE;

    private static final int COMMAND = 1;
    private static final int QUERY = 2;
    private static final int ADMINISTER = 3;
    private static final int TRANSACTION = 4;

    @Override
    public void write(Request value, WireWriter out) {
        RequestTagCodec.INSTANCE.write(value.tag(), out);
        out.i64(value.origin().value());
        out.i64(value.table().value()).i64(value.shard().value()).varint(value.epoch());
        ConsistencyCodec.INSTANCE.write(value.level(), out);
        ReplicaCountCodec.INSTANCE.write(value.replicaCount(), out);
        SessionTokenCodec.INSTANCE.write(value.token(), out);
        TraceContextCodec.INSTANCE.write(value.trace(), out);
        writeAsk(value.operation(), out);
    }

    @Override
    public Request read(WireReader in) {
        return new Request(
                RequestTagCodec.INSTANCE.read(in),
                new NodeId(in.i64()),
                new TableId(in.i64()),
                new ShardId(in.i64()),
                in.varint(),
                ConsistencyCodec.INSTANCE.read(in),
                ReplicaCountCodec.INSTANCE.read(in),
                SessionTokenCodec.INSTANCE.read(in),
                TraceContextCodec.INSTANCE.read(in),
                readAsk(in));
    }

    private static void writeAsk(Operation operation, WireWriter out) {
        switch (operation) {
            case CommitRequest commit ->
                    CommitRequestCodec.INSTANCE.write(commit, out.u8(TRANSACTION));
            case Command command -> CommandCodec.INSTANCE.write(command, out.u8(COMMAND));
            case Query query -> QueryCodec.INSTANCE.write(query, out.u8(QUERY));
            case AdminOperation action ->
                    AdminOperationCodec.INSTANCE.write(action, out.u8(ADMINISTER));
        }
    }

    private static Operation readAsk(WireReader in) {
        int kind = in.u8();
        return switch (kind) {
            case COMMAND -> CommandCodec.INSTANCE.read(in);
            case QUERY -> QueryCodec.INSTANCE.read(in);
            case ADMINISTER -> AdminOperationCodec.INSTANCE.read(in);
            case TRANSACTION -> CommitRequestCodec.INSTANCE.read(in);
            default -> throw new MalformedDataException("unknown kind of operation: " + kind);
        };
    }
}
