package io.capstan.node.control.job;

import io.capstan.core.catalog.Job;
import java.util.OptionalLong;

/// What the target of a [MoveJob] knows about its disk.
public interface TargetDisk {
    boolean isFull();

    long freeBytes();

    /// The estimated size of the shard that the job moves; 0 if it is unknown. Empty while the
    /// shard's nodes are being asked; the job runner is started again when they have answered.
    OptionalLong neededBytes(Job move);
}
