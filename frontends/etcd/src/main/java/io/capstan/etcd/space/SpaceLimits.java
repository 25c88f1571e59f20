package io.capstan.etcd.space;

import java.time.Duration;

/// A node's limits on the history. Zero stands for no limit.
///
/// @param retention older history is compacted
/// @param retainedRevisions the history before so many revisions is compacted
/// @param quotaBytes a write that would exceed it raises the alarm `NOSPACE`
public record SpaceLimits(Duration retention, long retainedRevisions, long quotaBytes) {
    public static final SpaceLimits NONE = new SpaceLimits(Duration.ZERO, 0, 0);
}
