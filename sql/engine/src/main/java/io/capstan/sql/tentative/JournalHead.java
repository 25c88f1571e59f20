package io.capstan.sql.tentative;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import io.capstan.sql.layout.StorageKeys;
import org.jspecify.annotations.Nullable;

/// The row of a journal that every tentative commit locks and changes. So it orders the commits,
/// and no commit can follow the sealing.
///
/// @param episode names one time alone, from the first cut until the replay has ended. Later ones
///   have greater numbers.
/// @param base the time of the snapshot on which the episode's commits build
/// @param bytes what the episode has written; 0 once its rows are removed
public record JournalHead(State state, long episode, HybridTime base, long records, long bytes) {
    public enum State {
        /// All records so far are applied or held.
        IDLE,
        OPEN,
        /// The replay has begun. A further cut opens it again.
        SEALED,
        /// It was idle, and is about to be dropped.
        RETIRED
    }

    static final Bytes KEY = StorageKeys.JOURNAL_HEAD;

    private static final int FORMAT = 1;

    static JournalHead decode(@Nullable Bytes row) {
        if (row == null) return new JournalHead(State.IDLE, 0, HybridTime.ZERO, 0, 0);
        var in = new WireReader(row);
        if (in.u8() != FORMAT) throw new MalformedDataException("a journal has an unknown format");
        return new JournalHead(
                State.valueOf(in.text()), in.i64(), new HybridTime(in.i64()), in.i64(), in.i64());
    }

    Bytes encode() {
        var out = new WireWriter().u8(FORMAT).text(state.name());
        return out.i64(episode).i64(base.value()).i64(records).i64(bytes).take();
    }

    /// Whether an episode has begun and not ended.
    public boolean isInUse() {
        return state == State.OPEN || state == State.SEALED;
    }

    JournalHead in(State next) {
        return new JournalHead(next, episode, base, records, bytes);
    }
}
