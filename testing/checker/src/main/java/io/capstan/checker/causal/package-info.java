/// Checks causal consistency (Bouajjani, Enea, Guerraoui, Hamza: "On verifying causal consistency",
/// POPL 2017).
///
/// The causal order is the transitive closure of two rules: an operation comes before the later
/// ones of its session, and a write comes before every read that finds it. There are three models;
/// the second and third are each stronger than the first. Each model is defined by the patterns
/// that a history must not contain:
///
/// | model | pattern | in words |
/// | --- | --- | --- |
/// | `cc` | ThinAirRead | a read of a value that had not been written |
/// | `cc` | WriteCOInitRead | a read of the initial value, though a write to the key comes before it |
/// | `cc` | WriteCORead | a read of a value that another write, also before the read, had replaced |
/// | `ccv` | CyclicCF | no single order of the writes explains all reads |
/// | `cm` | WriteHBInitRead, CyclicHB | no single order explains all reads of one session |
///
/// Every causal store provides `cc`. Stores in which the last writer wins by one global order
/// provide `ccv`, so their replicas converge. `cm` is causal memory (Ahamad et al. 1995). Neither
/// of the last two implies the other.
///
/// The paper's first pattern, an operation that comes before itself (CyclicCO), needs a read that
/// ended before its write began. Here such a read counts as a read of a value that had not been
/// written. Real time plays no other part.
///
/// The check is exact if every write of a key writes a different value; other histories are not
/// checked ([io.capstan.checker.history.ReadsFrom#ambiguity]). A write of unknown outcome comes
/// after the earlier operations of its session, but not before the later ones, unless a read found
/// it. Time and memory grow with the number of operations times the number of sessions for `cc` and
/// `ccv`.
@NullMarked
package io.capstan.checker.causal;

import org.jspecify.annotations.NullMarked;
