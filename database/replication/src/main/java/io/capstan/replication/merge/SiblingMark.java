package io.capstan.replication.merge;

/// What a test campaign must see of rows with concurrent values. Each protocol has a coverage mark
/// for each of these.
public enum SiblingMark {
    SIBLINGS_KEPT,
    SIBLINGS_FULL,
    CONTEXT_AHEAD
}
