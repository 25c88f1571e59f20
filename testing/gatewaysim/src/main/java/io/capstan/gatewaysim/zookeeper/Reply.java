package io.capstan.gatewaysim.zookeeper;

import io.capstan.core.Bytes;
import io.capstan.zookeeper.call.Code;
import io.capstan.zookeeper.wire.OpCode;
import io.capstan.zookeeper.wire.Records;
import java.util.List;
import org.apache.zookeeper.proto.CreateResponse;
import org.apache.zookeeper.proto.ErrorResponse;
import org.apache.zookeeper.proto.GetChildrenResponse;
import org.apache.zookeeper.proto.GetDataResponse;
import org.apache.zookeeper.proto.MultiHeader;
import org.apache.zookeeper.proto.ReplyHeader;

/// The answer to a [Request]. The code of a `multi` is that of its first failure.
public record Reply(long zxid, Code code, Bytes body) {
    private static final int HEADER_BYTES = 16;

    static Reply of(OpCode type, ReplyHeader head, Bytes frame) {
        Bytes body = frame.slice(HEADER_BYTES, frame.length());
        int error = head.getErr();
        if (type == OpCode.MULTI) {
            var in = new Records(body);
            while (error == 0 && in.next(new MultiHeader()).getType() == OpCode.UNKNOWN.number)
                error = in.next(new ErrorResponse()).getErr();
        }
        return new Reply(head.getZxid(), Code.of(error), body);
    }

    public boolean isOk() {
        return code == Code.OK;
    }

    public String data() {
        return Bytes.wrap(new Records(body).next(new GetDataResponse()).getData()).utf8();
    }

    int version() {
        return new Records(body).next(new GetDataResponse()).getStat().getVersion();
    }

    public List<String> children() {
        return new Records(body).next(new GetChildrenResponse()).getChildren();
    }

    /// For a `multi` that begins with a creation.
    String createdPath() {
        var in = new Records(body);
        in.next(new MultiHeader());
        return in.next(new CreateResponse()).getPath();
    }
}
