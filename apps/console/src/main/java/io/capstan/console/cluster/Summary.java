package io.capstan.console.cluster;

import java.util.List;
import java.util.Optional;

/// What `capstan status` says first: the problems with advice, and whether another node may fail.
///
/// `spareNodes`: how many may fail; -1 if a shard refuses requests; empty if that is unknown.
public record Summary(
        List<String> problems,
        String faultTolerance,
        Optional<Integer> spareNodes,
        String version) {}
