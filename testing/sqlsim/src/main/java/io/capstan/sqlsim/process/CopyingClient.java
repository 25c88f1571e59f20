package io.capstan.sqlsim.process;

import io.capstan.core.Bytes;
import io.capstan.sql.api.ReplicationChannel;
import io.capstan.sql.api.SqlClient;
import io.capstan.sql.error.Notice;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// A client that also has the data for `COPY FROM STDIN`; null ends that. It can replicate too.
record CopyingClient(
        SqlClient client,
        Supplier<@Nullable Bytes> data,
        Supplier<Optional<ReplicationChannel>> channel)
        implements SqlClient {
    @Override
    public void notice(Notice notice) {
        client.notice(notice);
    }

    @Override
    public void parameterChanged(String name, String value) {}

    @Override
    public boolean isCancelled() {
        return client.isCancelled();
    }

    @Override
    public Optional<ReplicationChannel> replication() {
        return channel.get();
    }

    @Override
    public void beginCopyIn(boolean binary, int columnCount) {}

    @Override
    public @Nullable Bytes readCopyData() {
        return data.get();
    }

    @Override
    public void beginCopyOut(boolean binary, int columnCount) {}

    @Override
    public void writeCopyData(Bytes row) {}

    @Override
    public void endCopyOut() {}
}
