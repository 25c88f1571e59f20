package io.capstan.core.wire;

import io.capstan.core.field.Fields;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.ShardId;
import io.capstan.core.id.TableId;
import io.capstan.core.request.AdminOperation;
import io.capstan.core.request.Command;
import io.capstan.core.request.CommitRequest;
import io.capstan.core.request.NodeOperation;
import io.capstan.core.request.Query;
import io.capstan.core.request.Request;
import io.capstan.core.request.ServiceCall;

/// Encodes requests, the body of an [Envelope#REQUEST].
public enum RequestCodec implements Codec<Request> {
    INSTANCE;

    private static final int COMMAND = 1;
    private static final int QUERY = 2;
    private static final int ADMINISTER = 3;
    private static final int TRANSACTION = 4;
    private static final int SERVICE = 5;

    /// The request's fields, followed by its operation.
    private static final int FIELDS = 6;

    @Override
    public void write(Request value, WireWriter out) {
        RequestTagCodec.INSTANCE.write(value.tag(), out);
        out.i64(value.origin().value());
        out.i64(value.table().value()).i64(value.shard().value()).varint(value.epoch());
        ConsistencyCodec.INSTANCE.write(value.level(), out);
        ReplicaCountCodec.INSTANCE.write(value.replicaCount(), out);
        SessionTokenCodec.INSTANCE.write(value.token(), out);
        TraceContextCodec.INSTANCE.write(value.trace(), out);
        if (!value.fields().isEmpty()) FieldsCodec.INSTANCE.write(value.fields(), out.u8(FIELDS));
        writeAsk(value.operation(), out);
    }

    @Override
    public Request read(WireReader in) {
        var tag = RequestTagCodec.INSTANCE.read(in);
        var origin = new NodeId(in.i64());
        var table = new TableId(in.i64());
        var shard = new ShardId(in.i64());
        long epoch = in.varint();
        var level = ConsistencyCodec.INSTANCE.read(in);
        var count = ReplicaCountCodec.INSTANCE.read(in);
        var token = SessionTokenCodec.INSTANCE.read(in);
        var trace = TraceContextCodec.INSTANCE.read(in);
        int kind = in.u8();
        Fields fields = kind == FIELDS ? FieldsCodec.readAnnounced(in) : Fields.NONE;
        NodeOperation operation = readAsk(kind == FIELDS ? in.u8() : kind, in);
        return new Request(
                tag, origin, table, shard, epoch, level, count, token, trace, operation, fields);
    }

    private static void writeAsk(NodeOperation operation, WireWriter out) {
        switch (operation) {
            case CommitRequest commit ->
                    CommitRequestCodec.INSTANCE.write(commit, out.u8(TRANSACTION));
            case Command command -> CommandCodec.INSTANCE.write(command, out.u8(COMMAND));
            case ServiceCall call -> out.u8(SERVICE).u8(call.service().number).bytes(call.body());
            case Query query -> QueryCodec.INSTANCE.write(query, out.u8(QUERY));
            case AdminOperation action ->
                    AdminOperationCodec.INSTANCE.write(action, out.u8(ADMINISTER));
        }
    }

    private static NodeOperation readAsk(int kind, WireReader in) {
        return switch (kind) {
            case COMMAND -> CommandCodec.INSTANCE.read(in);
            case QUERY -> QueryCodec.INSTANCE.read(in);
            case ADMINISTER -> AdminOperationCodec.INSTANCE.read(in);
            case TRANSACTION -> CommitRequestCodec.INSTANCE.read(in);
            case SERVICE -> new ServiceCall(service(in.u8()), in.bytes());
            default -> throw new MalformedDataException("unknown kind of operation: " + kind);
        };
    }

    private static ServiceCall.Service service(int number) {
        for (ServiceCall.Service service : ServiceCall.Service.values())
            if (service.number == number) return service;
        throw new MalformedDataException("unknown service: " + number);
    }
}
