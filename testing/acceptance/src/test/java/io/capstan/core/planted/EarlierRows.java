package io.capstan.core.planted;

/// Code for earlier releases, planted outside `compat`.
public final class EarlierRows {}
