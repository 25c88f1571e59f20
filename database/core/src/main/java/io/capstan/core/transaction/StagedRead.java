package io.capstan.core.transaction;

/// Makes a read return what this attempt has staged instead of the committed rows, without the
/// writes whose numbers are `excluded`. The answer lists the deleted keys as skipped.
public record StagedRead(Attempt attempt, NumberRanges excluded) {}
