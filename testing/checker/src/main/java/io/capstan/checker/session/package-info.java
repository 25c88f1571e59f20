/// Checks the four session guarantees (Terry, Demers, Petersen, Spreitzer, Theimer, Welch: "Session
/// Guarantees for Weakly Consistent Replicated Data", 1994).
///
/// A process is a session. The versions of a key have one order from older to newer, whatever
/// defines it: a log, hybrid timestamps, or last writer wins. The initial value is older than every
/// write. Each key is checked separately:
///
/// | guarantee | a session did | and then | must not be |
/// | --- | --- | --- | --- |
/// | read your writes | write v | read u | u older than v |
/// | monotonic reads | read v | read u | u older than v |
/// | monotonic writes | write v | write u | u older than v |
/// | writes follow reads | read v | write u | u older than v |
///
/// Whether a session sees a write together with what the writer did to *other* keys is a matter of
/// causal consistency and checked there. A history does not say which replica answered, so such an
/// anomaly violates none of these four guarantees by itself.
///
/// **Which version is older.** If every acknowledged write and every read of a key has a version,
/// the versions decide: exact, in linear time. Otherwise each guarantee gives constraints on the
/// order (a session that wrote 1 and then read 2 shows that 2 is newer). The history is violated if
/// no order satisfies all constraints, that is, if they form a cycle. This is exact if every write
/// of a key writes a different value. Of two equal versions neither is older.
///
/// **Unknown outcomes.** A write of unknown outcome gives no constraint until a read finds it; then
/// it happened. Some reads are counted instead of checked: those of a value that several writes may
/// have written, and those of nil if the key may have been deleted.
@NullMarked
package io.capstan.checker.session;

import org.jspecify.annotations.NullMarked;
