package io.capstan.core.wire;

import io.capstan.core.id.NodeId;
import io.capstan.core.locality.Placement;
import java.util.SortedMap;
import java.util.TreeMap;

/// Encodes a placement with the nodes that it names, for the catalog and for backups.
public enum PlacementCodec implements Codec<Placement> {
    INSTANCE;

    @Override
    public void write(Placement value, WireWriter out) {
        out.text(value.optionsText()).varint(value.nodes().size());
        value.nodes().forEach((node, name) -> out.i64(node.value()).text(name));
    }

    @Override
    public Placement read(WireReader in) {
        Placement placement = Placement.parse(in.text());
        SortedMap<NodeId, String> nodes = new TreeMap<>();
        for (int left = in.count(); left > 0; left--) nodes.put(new NodeId(in.i64()), in.text());
        return nodes.isEmpty() ? placement : placement.onNodes(nodes);
    }
}
