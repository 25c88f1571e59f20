/// Checks linearizability: is there one order of all operations, each at a point between its
/// invocation and its completion, in which every read returns the latest write (Herlihy & Wing
/// 1990)?
///
/// A history is linearizable if and only if its part for each key is (locality; the
/// P-compositionality of Horn & Kroening 2015). So [LinearizabilityChecker] checks key by key, with
/// the cheapest algorithm that can decide:
///
/// 1. [ZoneChecker]: reads and writes only, every value written at most once. O(n log n), exact
///    (Gibbons & Korach 1997).
/// 2. [WingGongSearch]: depth-first search with a cache of failed configurations (Wing & Gong 1993,
///    Lowe 2017). Fast if a valid order exists.
/// 3. [LinearizationFrontier]: breadth-first, just in time (Lowe 2017, section 5); keeps all
///    explanations that no other one dominates. Fast if no valid order exists. Only this algorithm
///    names the completion that made the history invalid, and only it can check a history that is
///    still being recorded.
///
/// All three are exact. Limits on steps and memory can only turn a verdict into *unknown*.
@NullMarked
package io.capstan.checker.linearizability;

import org.jspecify.annotations.NullMarked;
