package io.capstan.sql.session;

import io.capstan.core.Bytes;
import io.capstan.sql.api.SqlClient;
import io.capstan.sql.error.Notice;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/// A client that records what its session sends.
public final class TestClient implements SqlClient {
    public final List<Notice> notices = new ArrayList<>();
    public final Map<String, String> parameters = new TreeMap<>();
    public final Deque<Bytes> copyIn = new ArrayDeque<>();
    public final StringBuilder copyOut = new StringBuilder();
    public volatile boolean cancelled;

    /// Runs in the middle of the statement that raises a notice.
    public Runnable onNotice = () -> {};

    @Override
    public void notice(Notice notice) {
        notices.add(notice);
        onNotice.run();
    }

    @Override
    public void parameterChanged(String name, String value) {
        parameters.put(name, value);
    }

    @Override
    public boolean isCancelled() {
        return cancelled;
    }

    @Override
    public void beginCopyIn(boolean binary, int columnCount) {}

    @Override
    public @Nullable Bytes readCopyData() {
        return copyIn.pollFirst();
    }

    @Override
    public void beginCopyOut(boolean binary, int columnCount) {
        copyOut.setLength(0);
    }

    @Override
    public void writeCopyData(Bytes data) {
        copyOut.append(data.utf8());
    }

    @Override
    public void endCopyOut() {}
}
