package io.capstan.checker.linearizability;

/// The verdict on a whole history.
public sealed interface Verdict {
    /// The history satisfies the guarantee.
    record Valid() implements Verdict {}

    /// The history violates the guarantee; the counter-example proves it.
    record Violated(Counterexample counterexample) implements Verdict {}

    /// A limit was reached first; no violation was found.
    record Unknown(String reason) implements Verdict {}
}
