package io.capstan.node.link;

/// What has been wrong for some seconds with the link to a peer that this node still hears.
///
/// - `relay`: the name of the node that passes the frames on; empty if none can.
/// - `blocksRequests`: whether requests or their answers arrive neither directly nor through a
///   relay.
public record LinkFault(Kind kind, String relay, boolean blocksRequests) {
    public enum Kind {
        /// Not even heartbeats arrive.
        CUT("is cut"),

        /// Heartbeats arrive, but another connection makes no progress.
        STALLED("has a connection without progress"),

        /// Heartbeats arrive, but no large frame does, not even on a new connection.
        DROPS_LARGE_PACKETS("drops large packets"),
        /// The peer reports that its data does not reach this node.
        RETURNS_NO_DATA("brings no data back");

        private final String words;

        Kind(String words) {
            this.words = words;
        }
    }

    /// Completes the sentence "the link from n1 to n2 ...".
    public String describe() {
        return kind.words
                + (relay.isEmpty()
                        ? ", and no other node can relay"
                        : ", so " + relay + " relays its messages")
                + switch (kind) {
                    case DROPS_LARGE_PACKETS -> "; check the MTU";
                    case RETURNS_NO_DATA -> "; check the MTU, firewalls and routes";
                    case CUT, STALLED -> "; check the firewalls and routes";
                }
                + " between them";
    }
}
