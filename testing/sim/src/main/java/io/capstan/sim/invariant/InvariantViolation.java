package io.capstan.sim.invariant;

/// The first violation of a run: which invariant, at what time, and an explanation with one
/// sentence per line.
public record InvariantViolation(String invariant, long nanos, String explanation) {}
