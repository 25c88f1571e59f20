package io.capstan.kernel.log;

import io.capstan.core.Bytes;
import io.capstan.core.shard.ShardDescriptor;

/// A part of a shard's snapshot. The chunks of one snapshot share `index`, `term` and `descriptor`.
/// They are numbered from 0 and installed in order; the last one switches the shard to the new
/// state in one step. A receiver that has the chunks up to n requests n + 1, so an interrupted
/// transfer can resume.
///
/// `index` and `term` name the last entry whose effect the snapshot holds; `descriptor` is the one
/// valid there. Protocols do not look into `data`.
public record SnapshotChunk(
        long index, long term, ShardDescriptor descriptor, int number, boolean last, Bytes data) {}
