package io.capstan.core.wire;

import io.capstan.core.request.Row;

/// Encodes a row: key, value, version and context. Its expiry travels in [RowExpiries].
public enum RowCodec implements Codec<Row> {
    INSTANCE;

    @Override
    public void write(Row value, WireWriter out) {
        out.bytes(value.key()).bytes(value.value());
        HybridTimeCodec.INSTANCE.write(value.version(), out);
        out.bytes(value.context());
    }

    @Override
    public Row read(WireReader in) {
        return new Row(in.bytes(), in.bytes(), HybridTimeCodec.INSTANCE.read(in), in.bytes());
    }
}
