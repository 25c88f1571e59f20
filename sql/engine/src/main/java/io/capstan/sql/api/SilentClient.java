package io.capstan.sql.api;

import io.capstan.core.Bytes;
import io.capstan.sql.error.Notice;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// The client of a session that has no connection, and does not copy.
public record SilentClient(BooleanSupplier cancels, Consumer<Notice> notices) implements SqlClient {

    public SilentClient(BooleanSupplier cancels) {
        this(cancels, _ -> {});
    }

    @Override
    public void notice(Notice notice) {
        notices.accept(notice);
    }

    @Override
    public void parameterChanged(String name, String value) {}

    @Override
    public boolean isCancelled() {
        return cancels.getAsBoolean();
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
