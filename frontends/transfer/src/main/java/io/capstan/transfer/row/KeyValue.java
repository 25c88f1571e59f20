package io.capstan.transfer.row;

import io.capstan.core.Bytes;

/// One row.
public record KeyValue(Bytes key, Bytes value) {}
