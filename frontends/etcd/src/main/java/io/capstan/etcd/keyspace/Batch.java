package io.capstan.etcd.keyspace;

import io.capstan.core.Bytes;
import java.util.List;

/// The arguments of several steps that share one run of the program, or their answers. Each step
/// has the effect that it would have alone, in the order of the list.
public record Batch(List<Bytes> parts) {}
