package io.capstan.zookeeper.call;

import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.List;

/// For whom steps run.
///
/// @param session 0 if they need none
/// @param connection how often the session had been resumed when this connection got it
/// @param isSuperuser whether it passes all ACLs
public record Caller(
        long session, long connection, List<Identity> identities, boolean isSuperuser) {
    public static final Caller INTERNAL = new Caller(0, 0, List.of(), true);

    static Caller read(WireReader in) {
        return new Caller(in.i64(), in.varint(), Fields.readList(in, Identity::read), in.bool());
    }

    WireWriter write(WireWriter out) {
        return Fields.writeList(out.i64(session).varint(connection), identities, Identity::write)
                .bool(isSuperuser);
    }
}
