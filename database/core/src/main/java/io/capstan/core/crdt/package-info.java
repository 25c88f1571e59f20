/// Counters, sets, registers and maps whose concurrent updates merge (`conflict=crdt`).
///
/// A client sends a [CrdtUpdate] as the value of a put. The coordinator joins all versions of its
/// copy of the row into one [CrdtState], applies the update ([CrdtWrite]), and writes the whole
/// state as a version that replaces them. Concurrent versions stay side by side like siblings, and
/// a reader gets their join ([CrdtRows]). So states may arrive twice, late and in any order.
///
/// Invariants
/// 1. A state that includes an event of a replica includes all earlier events of that replica on
///    the same row. So its clock says what it has seen, and what it has seen but lacks was removed.
/// 2. A removal removes exactly what its reader had seen ([CrdtContext]).
/// 3. An update that several coordinators applied has the effect of one ([RecentUpdates]). A row
///    that cannot remember a further update refuses it.
///
/// Shapiro et al., "Conflict-free Replicated Data Types" (2011); Bieniusa et al., "An Optimized
/// Conflict-free Replicated Set" (2012).
@NullMarked
package io.capstan.core.crdt;

import org.jspecify.annotations.NullMarked;
