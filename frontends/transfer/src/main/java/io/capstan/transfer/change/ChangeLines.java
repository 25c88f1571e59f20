package io.capstan.transfer.change;

import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/// A feed whose changes are lines of JSON.
public interface ChangeLines extends AutoCloseable {
    /// `resolved`: with these lines the reader has every change up to this time.
    record Batch(List<String> lines, Optional<HybridTime> resolved) {}

    Batch next(Duration timeout);

    /// The position right after the batches so far.
    String cursor();

    /// See [io.capstan.client.net.Feed#hasGoneBack].
    boolean hasGoneBack();

    /// Why the feed waits at present.
    Optional<String> obstacle();

    @Override
    void close();
}
