package io.capstan.core.transaction;

import java.util.HexFormat;
import java.util.Optional;

/// Identifies a transaction through all its attempts. Ids sort by age, the oldest first.
///
/// `startMillis` is the cluster's time when the transaction began; `nonce` is random.
public record TransactionId(long startMillis, long nonce) implements Comparable<TransactionId> {
    /// Reads the text of [#toString]; empty if it is not an id.
    public static Optional<TransactionId> parse(String text) {
        if (!text.matches("\\p{XDigit}{1,12}-\\p{XDigit}{16}")) return Optional.empty();
        int dash = text.indexOf('-');
        return Optional.of(
                new TransactionId(
                        Long.parseLong(text.substring(0, dash), 16),
                        Long.parseUnsignedLong(text.substring(dash + 1), 16)));
    }

    public boolean isOlderThan(TransactionId other) {
        return compareTo(other) < 0;
    }

    @Override
    public int compareTo(TransactionId other) {
        int byStart = Long.compare(startMillis, other.startMillis);
        return byStart != 0 ? byStart : Long.compareUnsigned(nonce, other.nonce);
    }

    @Override
    public String toString() {
        return Long.toHexString(startMillis) + "-" + HexFormat.of().toHexDigits(nonce);
    }
}
