/// Checks histories of transactions against isolation levels. Start with `TransactionChecker`.
///
/// 1. `AccessIndex` finds the write of each value, and `ReadAnalysis` the anomalies of single
///    reads.
/// 2. `ListDependencies` or `RegisterDependencies` derives the dependencies that are certain.
/// 3. `CycleSearch` finds short cycles of each kind among them.
/// 4. `VersionOrderSearch` orders the writes whose order no read shows, or proves that every order
///    has a forbidden cycle.
///
/// A transaction of unknown outcome committed if a committed transaction read one of its writes.
/// Otherwise, and at read uncommitted, it is left out. Its reads are never used, and it precedes
/// nothing in time.
///
/// Adya 1999 (the anomalies); Kingsbury & Alvaro 2020 (Elle: dependencies from lists, and the
/// names); Cerone & Gotsman 2016 (the cycles that snapshot isolation forbids).
@NullMarked
package io.capstan.checker.transaction;

import org.jspecify.annotations.NullMarked;
