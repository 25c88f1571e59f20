package io.capstan.node.control.balance;

import io.capstan.core.catalog.Job;
import io.capstan.placement.balance.Plan;
import java.util.List;

/// What the balancer sees and intends, for people.
///
/// - `maxBytesPerSecond`: 0 for no limit.
/// - `plan`: its steps are the next ones, also if they cannot start now.
/// - `running`: the unfinished jobs that move, split or merge shards, whoever started them.
/// - `waits`: why steps cannot start now.
public record BalanceReport(
        boolean balancing,
        boolean splitting,
        int maxMoves,
        long maxBytesPerSecond,
        Plan plan,
        List<Job> running,
        List<String> waits) {}
