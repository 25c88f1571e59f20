/// Scenarios: readable transcripts of commands to a cluster, each followed by its output.
///
/// ```
/// # A comment, before a command.
/// partition {n1} | {n2 n3}
/// put k v at n1 for 3s
/// ----
/// unknown
/// ```
///
/// Commands that belong together form a block, which ends with a line of four dashes. Their output
/// follows, up to the next empty line.
@NullMarked
package io.capstan.recording.scenario;

import org.jspecify.annotations.NullMarked;
