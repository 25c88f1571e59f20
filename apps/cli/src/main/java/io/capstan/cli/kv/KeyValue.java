package io.capstan.cli.kv;

import io.capstan.core.Bytes;

/// One row.
public record KeyValue(Bytes key, Bytes value) {}
