package io.capstan.core.request;

import io.capstan.core.time.HybridTime;
import java.time.Duration;

/// When the value of a put expires. The cluster's clocks decide, never the client's.
public sealed interface Expiry {
    Duration MIN_TTL = Duration.ofMillis(1);
    Duration MAX_TTL = Duration.ofDays(36_500);

    Expiry NONE = new None();

    /// The value has no expiry of its own; the table's `ttl` applies if it has one.
    record None() implements Expiry {
        @Override
        public HybridTime resolve(HybridTime stamp) {
            return HybridTime.ZERO;
        }
    }

    /// The value lives this long from its write or commit.
    record After(Duration ttl) implements Expiry {
        public After {
            if (ttl.compareTo(MIN_TTL) < 0 || ttl.compareTo(MAX_TTL) > 0)
                throw new IllegalArgumentException("a ttl must be within 1ms to 36500d");
        }

        @Override
        public HybridTime resolve(HybridTime stamp) {
            return stamp.plusMillis(ttl.toMillis());
        }
    }

    /// The value expires at this time of the cluster, which may have passed.
    record At(HybridTime time) implements Expiry {
        public At {
            if (!time.isAfter(HybridTime.ZERO))
                throw new IllegalArgumentException(
                        "an expiry time must be after the start of 1970");
        }

        @Override
        public HybridTime resolve(HybridTime stamp) {
            return time;
        }
    }

    /// The expiry that the row has, for a put that keeps it.
    static Expiry of(Row row) {
        return row.hasOwnExpiry() ? new At(row.expiry()) : NONE;
    }

    /// The expiry time of a value written at `stamp`; [HybridTime#ZERO] for none.
    HybridTime resolve(HybridTime stamp);
}
