package io.capstan.sql.session;

import io.capstan.sql.error.Notice;
import java.util.ArrayList;
import java.util.List;

/// The notices that the routines of one statement have raised. When the statement is repeated,
/// those that the client has had already are left out.
final class RoutineNotices {
    /// After so many notices, the statement is not repeated any more.
    private static final int MAX_REMEMBERED = 10_000;

    private final List<Integer> sentHashes = new ArrayList<>();
    private int position;

    void beginStatement() {
        sentHashes.clear();
        position = 0;
    }

    int position() {
        return position;
    }

    void rewind(int earlierPosition) {
        position = earlierPosition;
    }

    boolean isFull() {
        return position == MAX_REMEMBERED;
    }

    /// Whether the notice is not the one that an earlier attempt has sent at this point.
    boolean isNew(Notice notice) {
        if (isFull()) return true;
        int hash = notice.message().hashCode();
        if (position == sentHashes.size()) sentHashes.add(~hash);
        return sentHashes.set(position++, hash) != hash;
    }
}
