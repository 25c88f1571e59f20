package io.capstan.gatewaysim.zookeeper;

import io.capstan.core.Bytes;
import io.capstan.zookeeper.call.Step;
import io.capstan.zookeeper.wire.OpCode;
import java.util.ArrayList;
import java.util.List;
import org.apache.jute.Record;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.proto.CreateRequest;
import org.apache.zookeeper.proto.CreateTTLRequest;
import org.apache.zookeeper.proto.DeleteRequest;
import org.apache.zookeeper.proto.GetChildrenRequest;
import org.apache.zookeeper.proto.GetDataRequest;
import org.apache.zookeeper.proto.MultiHeader;
import org.apache.zookeeper.proto.SetDataRequest;
import org.apache.zookeeper.proto.SetWatches2;
import org.apache.zookeeper.proto.SyncRequest;

/// A call of ZooKeeper's protocol. Data is text, and every node is open to all.
public record Request(OpCode type, List<Record> body) {
    public static final int PERSISTENT = 0;
    static final int EPHEMERAL = 1;
    static final int SEQUENTIAL = 2;
    private static final int WITH_TTL = 5;
    private static final int ALL_PERMISSIONS = 31;

    static Request of(OpCode type, Record... body) {
        return new Request(type, List.of(body));
    }

    private static List<ACL> open() {
        return List.of(new ACL(ALL_PERMISSIONS, new Id("world", "anyone")));
    }

    public static Request create(String path, String data, int flags) {
        return of(
                OpCode.CREATE, new CreateRequest(path, Bytes.utf8(data).toArray(), open(), flags));
    }

    public static Request createWithTtl(String path, String data, long ttlMillis) {
        return of(
                OpCode.CREATE_TTL,
                new CreateTTLRequest(
                        path, Bytes.utf8(data).toArray(), open(), WITH_TTL, ttlMillis));
    }

    public static Request delete(String path) {
        return of(OpCode.DELETE, new DeleteRequest(path, Step.ANY_VERSION));
    }

    static Request set(String path, String data, int version) {
        return of(OpCode.SET_DATA, new SetDataRequest(path, Bytes.utf8(data).toArray(), version));
    }

    public static Request get(String path, boolean watches) {
        return of(OpCode.GET_DATA, new GetDataRequest(path, watches));
    }

    public static Request children(String path, boolean watches) {
        return of(OpCode.GET_CHILDREN, new GetChildrenRequest(path, watches));
    }

    public static Request sync() {
        return of(OpCode.SYNC, new SyncRequest("/"));
    }

    public static Request setWatches(
            long seenZxid, List<String> data, List<String> children, List<String> recursive) {
        return of(
                OpCode.SET_WATCHES2,
                new SetWatches2(seenZxid, data, List.of(), children, List.of(), recursive));
    }

    public static Request multi(Request... parts) {
        List<Record> body = new ArrayList<>();
        for (Request part : parts) {
            body.add(new MultiHeader(part.type.number, false, -1));
            body.addAll(part.body);
        }
        body.add(new MultiHeader(OpCode.UNKNOWN.number, true, -1));
        return new Request(OpCode.MULTI, body);
    }
}
