package io.capstan.backup.job;

import io.capstan.core.Bytes;
import io.capstan.core.catalog.NodeEntry;
import java.util.function.BiFunction;

/// How a restore reaches the nodes, and how these reach its files.
///
/// @param target as in a schedule
/// @param secret the settings of a bucket; else empty
/// @param minFiles a table with fewer data files is left to the command
/// @param call puts a question to that node's work for backups, and throws a `CapstanException`
///   unless it answers
public record RestoreNodes(
        String target, Bytes secret, int minFiles, BiFunction<NodeEntry, Bytes, Bytes> call) {
    /// About 256 MiB of rows. With less, the nodes would not make up for the wait at the end.
    public static final int MIN_FILES = 64;

    @Override
    public String toString() {
        return "the nodes that read " + target;
    }
}
