package io.capstan.core.request;

import io.capstan.core.Internal;
import io.capstan.core.locality.JournalName;
import java.time.Duration;
import java.util.List;

/// What a node knows of the side that it belongs to.
///
/// @param name `n3`, or `region=eu`
/// @param journals those that this side keeps; without any, the node does not watch its majority
/// @param hasMajority whether the node hears a majority of the system group's voters
/// @param since for how long `hasMajority` has had its value
@Internal
public record SideStatus(
        String name, List<JournalName> journals, boolean hasMajority, Duration since) {
    public static final SideStatus NONE = new SideStatus("", List.of(), true, Duration.ZERO);
}
