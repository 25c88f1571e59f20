package io.capstan.node.handshake;

import java.util.List;

/// What the owner of a host knows about this start.
///
/// - `joinAddresses`: further addresses at which nodes of the cluster may listen.
/// - `folderIsCopy`: the data folder was copied or restored since its last use. The original may be
///   newer or still in use, so the node takes part only once enough peers have accepted it.
/// - `trustData`: the operator wants the node to take part without that confirmation, and to keep
///   its Raft replicas even if they are outdated.
/// - `mayChangeRegion`: it starts in another region although quorums rely on its former one. A
///   demo's regions are only played.
public record StartOptions(
        List<String> joinAddresses,
        boolean folderIsCopy,
        boolean trustData,
        boolean mayChangeRegion) {
    public static final StartOptions DEFAULT = new StartOptions(List.of(), false, false);

    public StartOptions {
        joinAddresses = List.copyOf(joinAddresses);
    }

    public StartOptions(List<String> joinAddresses, boolean folderIsCopy, boolean trustData) {
        this(joinAddresses, folderIsCopy, trustData, trustData);
    }
}
