package io.capstan.core.wire;

import io.capstan.core.shard.PartitionFormat;
import io.capstan.core.shard.PartitionLayout;
import java.util.List;

/// Encodes the layout of a directory table, for requests and for the catalog.
public enum PartitionLayoutCodec implements Codec<PartitionLayout> {
    INSTANCE;

    private static final List<PartitionFormat> FORMATS = List.of(PartitionFormat.values());

    @Override
    public void write(PartitionLayout value, WireWriter out) {
        out.u8(FORMATS.indexOf(value.format())).bytes(value.head());
    }

    @Override
    public PartitionLayout read(WireReader in) {
        int format = in.u8();
        if (format >= FORMATS.size())
            throw new MalformedDataException("unknown format of partitions: " + format);
        return new PartitionLayout(FORMATS.get(format), in.bytes());
    }
}
