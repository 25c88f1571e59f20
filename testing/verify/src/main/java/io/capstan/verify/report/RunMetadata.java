package io.capstan.verify.report;

import io.capstan.verify.plan.RunSettings;

/// The description of a run on its page, as printable text.
///
/// - `command`: the command that repeats the run.
/// - `version`: the version of this build, with its commit.
/// - `startedAt`: the start time, in UTC.
/// - `guaranteeCard`: the table's guarantee card.
/// - `injectedDefect`: the defect that was injected on purpose; empty if there was none.
public record RunMetadata(
        RunSettings settings,
        String command,
        String version,
        String startedAt,
        String workload,
        String expectedLevel,
        String guaranteeCard,
        String injectedDefect) {}
