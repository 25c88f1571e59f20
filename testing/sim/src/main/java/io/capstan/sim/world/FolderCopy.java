package io.capstan.sim.world;

import io.capstan.core.Bytes;
import java.util.SortedMap;

/// A copy of a stopped node's data folder: the files of its disk and the rows of its store.
public record FolderCopy(SortedMap<String, Bytes> files, SortedMap<Bytes, Bytes> rows) {}
