package io.capstan.sqlsim.process;

import io.capstan.core.Bytes;
import io.capstan.sql.api.SqlClient;
import io.capstan.sql.error.Notice;
import org.jspecify.annotations.Nullable;

/// The client of a session that ignores notices, never cancels and does not copy.
final class SilentClient implements SqlClient {
    @Override
    public void notice(Notice notice) {}

    @Override
    public void parameterChanged(String name, String value) {}

    @Override
    public boolean isCancelled() {
        return false;
    }

    @Override
    public void beginCopyIn(boolean binary, int columnCount) {}

    @Override
    public @Nullable Bytes readCopyData() {
        return null;
    }

    @Override
    public void beginCopyOut(boolean binary, int columnCount) {}

    @Override
    public void writeCopyData(Bytes data) {}

    @Override
    public void endCopyOut() {}
}
