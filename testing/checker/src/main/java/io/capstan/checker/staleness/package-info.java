/// Checks bounded staleness: does every read find all writes that were acknowledged longer before
/// its invocation than the bound?
///
/// A read misses a write if the value that it found is older than that write. If the key has
/// versions, they decide which is older. Otherwise real time does: a write that ended before
/// another began is older, and of overlapping writes neither is. A write has ended when it was
/// acknowledged or when a read found it. The clock error is added to the bound. Without versions,
/// two writes that are closer than the clock error also count as overlapping: a store in which the
/// last writer wins by such clocks is not blamed for their order.
///
/// The staleness of a read is the time from the earliest acknowledgement that it missed to its
/// invocation, minus the clock error. The history is valid if no read exceeds the bound. All event
/// times must come from one clock. Some reads are counted instead of checked: those of nil if the
/// key may have been deleted, and those of a value that two writes wrote.
///
/// With [StalenessBound.KnownSince] `READ`, a read must not be older than another read that had
/// ended before it began, whatever was acknowledged. Overlapping read quorums guarantee this.
@NullMarked
package io.capstan.checker.staleness;

import org.jspecify.annotations.NullMarked;
