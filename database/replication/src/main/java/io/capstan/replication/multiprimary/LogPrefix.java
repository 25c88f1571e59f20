package io.capstan.replication.multiprimary;

import io.capstan.core.time.LatestWrites;

/// What a replica's log amounts to, from its very beginning up to the entry `index`.
///
/// - `held`: the writes that the rows include. With each write it has all that the write's origin
///   held before.
/// - `copied`: single rows may be ahead of `held`, as far as this, after a comparison has begun.
/// - `past`: all that any row depends on.
/// - `bytes`: the size of the entries; only differences mean something.
record LogPrefix(
        long index, long bytes, VersionVector held, VersionVector copied, LatestWrites past) {
    static final LogPrefix EMPTY =
            new LogPrefix(0, 0, VersionVector.EMPTY, VersionVector.EMPTY, LatestWrites.NONE);

    LogPrefix with(Delivery next) {
        VersionVector nowCopied =
                switch (next.kind()) {
                    case WRITE, CAUGHT_UP -> copied;
                    case COPIED_ROWS -> copied.merge(next.vector());
                    case ANNOUNCEMENT -> VersionVector.EMPTY;
                };
        VersionVector nowHeld =
                next.kind() == Delivery.Kind.COPIED_ROWS ? held : held.merge(next.vector());
        return new LogPrefix(
                index + 1,
                bytes + next.body().length(),
                nowHeld,
                nowCopied,
                past.merge(next.past()));
    }

    LogPrefix withDescriptor() {
        return new LogPrefix(index + 1, bytes, held, copied, past);
    }

    boolean hasRowsAhead() {
        return !held.covers(copied);
    }

    /// The writes that any row may show.
    VersionVector visible() {
        return held.merge(copied);
    }
}
