package io.capstan.core.attest;

import io.capstan.core.id.ClientId;
import io.capstan.core.id.NodeId;
import io.capstan.core.id.TableId;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// Encodes the body of an envelope of the kind `SESSION_KEY`.
public enum SessionKeyCodec implements Codec<SessionKey> {
    INSTANCE;

    @Override
    public void write(SessionKey value, WireWriter out) {
        out.i64(value.session().value()).i64(value.endpoint().value()).i64(value.table().value());
        out.bytes(value.agreementKey());
    }

    @Override
    public SessionKey read(WireReader in) {
        return new SessionKey(
                new ClientId(in.i64()),
                new NodeId(in.i64()),
                new TableId(in.i64()),
                in.bytes().compact());
    }
}
