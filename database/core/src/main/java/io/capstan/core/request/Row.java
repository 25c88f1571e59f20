package io.capstan.core.request;

import io.capstan.core.Bytes;
import io.capstan.core.Internal;
import io.capstan.core.time.HybridTime;
import java.time.Instant;
import java.util.Locale;
import java.util.Optional;

/// A key with its value and the time at which that value was written.
///
/// In tables that keep concurrent values, each value is a row of its own, one after the other. They
/// share one `context`, which records what their reader has seen; a write that carries it replaces
/// them. In other tables it is empty.
///
/// `expiry`: the time from which the value counts as deleted, if its put had an [Expiry]; otherwise
/// [HybridTime#ZERO]. A scan gives [HybridTime#MAX] to a value that never expires although its
/// table has a `ttl`.
public record Row(Bytes key, Bytes value, HybridTime version, Bytes context, HybridTime expiry) {
    public Row(Bytes key, Bytes value, HybridTime version, Bytes context) {
        this(key, value, version, context, HybridTime.ZERO);
    }

    /// A row of a table that keeps one value per key.
    public Row(Bytes key, Bytes value, HybridTime version) {
        this(key, value, version, Bytes.EMPTY);
    }

    public boolean expires() {
        return hasOwnExpiry() && !expiry.equals(HybridTime.MAX);
    }

    /// Also true if that is "never".
    @Internal
    public boolean hasOwnExpiry() {
        return expiry.isAfter(HybridTime.ZERO);
    }

    public Optional<Instant> expiresAt() {
        return expires() ? Optional.of(Instant.ofEpochMilli(expiry.millis())) : Optional.empty();
    }

    public boolean isExpiredAt(HybridTime time) {
        return expires() && !expiry.isAfter(time);
    }

    public Row withExpiry(HybridTime time) {
        return new Row(key, value, version, context, time);
    }

    /// Leaves out what is not set, as in the golden files of earlier releases.
    @Override
    public String toString() {
        return String.format(
                        Locale.ROOT,
                        "Row[key=%s, value=%s, version=%s, context=%s",
                        key,
                        value,
                        version,
                        context)
                + (hasOwnExpiry() ? ", expiry=" + expiry : "")
                + "]";
    }
}
