package io.capstan.core.wire;

import io.capstan.core.request.RequestTag;

/// Encodes the data that makes retries safe.
public enum RequestTagCodec implements Codec<RequestTag> {
    INSTANCE;

    @Override
    public void write(RequestTag value, WireWriter out) {
        RequestIdCodec.INSTANCE.write(value.id(), out);
        out.varint(value.lowestAwaited());
        HybridTimeCodec.INSTANCE.write(value.startTime(), out);
        out.bool(value.startTimeConfirmed());
        HybridTimeCodec.INSTANCE.write(value.expiry(), out);
    }

    @Override
    public RequestTag read(WireReader in) {
        return new RequestTag(
                RequestIdCodec.INSTANCE.read(in),
                in.varint(),
                HybridTimeCodec.INSTANCE.read(in),
                in.bool(),
                HybridTimeCodec.INSTANCE.read(in));
    }
}
