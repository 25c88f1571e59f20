package io.capstan.core.catalog;

import io.capstan.core.id.NodeId;
import io.capstan.core.wire.Codec;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;

/// Encodes the value of a row `node/<id>` in one of two forms. The first has id, name and address;
/// nodes wrote it before they reported an HTTP address. The second has the id [NodeId#NONE], the
/// number of the form, and then all four fields. A node without an HTTP address is still written in
/// the first form.
public enum NodeEntryCodec implements Codec<NodeEntry> {
    INSTANCE;

    private static final int WITH_ADMIN = 2;

    @Override
    public void write(NodeEntry value, WireWriter out) {
        boolean stated = !value.adminAddress().isEmpty();
        if (stated) out.i64(NodeId.NONE.value()).u8(WITH_ADMIN);
        out.i64(value.id().value()).text(value.name()).text(value.address());
        if (stated) out.text(value.adminAddress());
    }

    @Override
    public NodeEntry read(WireReader in) {
        NodeId id = new NodeId(in.i64());
        return id.isNone() ? readLaterForm(in) : new NodeEntry(id, in.text(), in.text());
    }

    private static NodeEntry readLaterForm(WireReader in) {
        int form = in.u8();
        if (form != WITH_ADMIN)
            throw new MalformedDataException("unknown form of a node's row: " + form);
        NodeEntry node = new NodeEntry(new NodeId(in.i64()), in.text(), in.text(), in.text());
        if (node.adminAddress().isEmpty())
            throw new MalformedDataException("the HTTP address of a node is empty");
        return node;
    }
}
