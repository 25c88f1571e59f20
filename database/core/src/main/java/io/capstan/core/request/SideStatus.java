package io.capstan.core.request;

import io.capstan.core.Internal;
import io.capstan.core.locality.JournalName;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/// What a node knows of the side that it belongs to.
///
/// @param name `n3`, or `region=eu`
/// @param journals those that this side keeps, and whether their databases have a majority here
/// @param atStart those that it had when the node started, and which may have been in use
@Internal
public record SideStatus(
        String name, Map<JournalName, Majority> journals, List<JournalName> atStart) {
    public static final SideStatus NONE =
            new SideStatus("", Collections.emptySortedMap(), List.of());

    /// Whether one database can work as usual here.
    ///
    /// @param isHeard whether the node hears a majority of the system group, and enough replicas of
    ///   any shard of the database's main table
    /// @param since for how long `isHeard` has had its value
    public record Majority(boolean isHeard, Duration since) {}

    /// A journal that has just been dropped counts as having one.
    public Majority majorityOf(JournalName journal) {
        return journals.getOrDefault(journal, new Majority(true, Duration.ZERO));
    }
}
