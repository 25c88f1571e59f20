package io.capstan.sql.type;

/// The values between two bounds, of which there is at least one. A range of integers or dates
/// includes its lower bound and excludes its upper one.
public record Range(RangeBound lower, RangeBound upper) {}
