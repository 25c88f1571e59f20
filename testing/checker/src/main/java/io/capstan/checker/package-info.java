/// Checks recorded histories: could the clients have seen this under the guarantee that they were
/// promised?
///
/// - `history`: the operations that clients observed, each with an invocation and a completion.
/// - `linearizability`, `session`, `causal`, `staleness`, `convergence`, `siblings`, `set`: a
///   checker for each guarantee, for whole histories; it explains the violation that it finds.
/// - `transaction`, `bank`, `counter`, `queue`, `mutex`: checkers that name the anomalies they
///   find.
/// - `report`: a verdict with its description and figures; `graph`: directed graphs and their
///   cycles.
/// - `streaming`: checkers for histories that are still being recorded.
/// - `io`: the only package that reads and writes files: Jepsen's EDN and JSON operation maps.
///
/// A verdict is valid, violated or unknown. If a limit is reached, the verdict is unknown, never a
/// guess.
@NullMarked
package io.capstan.checker;

import org.jspecify.annotations.NullMarked;
