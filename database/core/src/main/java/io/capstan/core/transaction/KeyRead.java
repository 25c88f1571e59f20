package io.capstan.core.transaction;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;

/// A key and the version that a transaction read; [HybridTime#ZERO] if there was no row.
public record KeyRead(Bytes key, HybridTime version) {}
