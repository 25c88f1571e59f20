package io.capstan.core.catalog;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.id.NodeId;
import io.capstan.core.request.Command;
import io.capstan.core.request.Mutation;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// The addresses at which a node serves the protocols of other databases, in the row
/// `gateways/<id>` of the system table. Each node writes its own row, and has none if it serves
/// none.
///
/// The value is text: the format's version, then `;WORD=HOST:PORT` for each gateway.
@Internal
public final class GatewayAddresses {
    private static final Bytes PREFIX = Bytes.utf8("gateways/");
    private static final String FORMAT = "1";

    /// Every node keeps all rows in memory.
    private static final int MAX_BYTES = 2 << 10;

    private GatewayAddresses() {}

    public static Bytes key(NodeId node) {
        return PREFIX.concat(Bytes.ofLong(node.value()));
    }

    public static Bytes encode(SortedMap<String, String> addresses) {
        StringBuilder text = new StringBuilder(FORMAT);
        addresses.forEach(
                (word, address) -> text.append(';').append(word).append('=').append(address));
        return Bytes.utf8(text.toString());
    }

    /// Nothing for a format that this program does not know.
    public static SortedMap<String, String> decode(Bytes value) {
        SortedMap<String, String> addresses = new TreeMap<>();
        List<String> parts = List.of(value.utf8().split(";", -1));
        if (!parts.getFirst().equals(FORMAT)) return addresses;
        for (String part : parts) {
            int equals = part.indexOf('=');
            if (equals > 0) addresses.put(part.substring(0, equals), part.substring(equals + 1));
        }
        return addresses;
    }

    /// Whether the command writes one such row and nothing else.
    public static boolean isChange(Command command) {
        return command instanceof Command.ConditionalWrite write
                && write.conditions().isEmpty()
                && write.mutations().size() == 1
                && isChange(write.mutations().getFirst());
    }

    private static boolean isChange(Mutation write) {
        return write.key().startsWith(PREFIX)
                && write.key().length() == PREFIX.length() + Long.BYTES
                && !write.expires()
                && !(write instanceof Mutation.Put put && put.value().length() > MAX_BYTES);
    }
}
