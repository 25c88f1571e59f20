package io.capstan.replication.pbft.message;

import io.capstan.core.Bytes;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// The digests of consecutive batches, beginning with the sequence number `first`.
public record Chain(long first, List<Bytes> digests) {
    public static final Chain EMPTY = new Chain(0, List.of());

    public Chain {
        digests = List.copyOf(digests);
    }

    /// The last sequence number; -1 in [#EMPTY].
    public long last() {
        return first + digests.size() - 1;
    }

    public @Nullable Bytes at(long sequence) {
        return sequence < first || sequence > last() ? null : digests.get((int) (sequence - first));
    }

    public boolean has(long sequence, Bytes digest) {
        return Objects.equals(digest, at(sequence));
    }

    static String abbreviate(Bytes digest) {
        return digest.slice(0, 3).hex();
    }

    @Override
    public String toString() {
        return digests.isEmpty()
                ? "-"
                : first + ".." + last() + ":" + abbreviate(digests.getLast());
    }
}
