package io.capstan.sql.activity;

import io.capstan.sql.store.WaitLimit;
import java.util.function.Consumer;

/// The directory of statements without a server, for one thread at a time.
public class LocalStatements implements StatementDirectory {
    private final StatementTable table = new StatementTable(0);

    @Override
    public void completed(StatementRun run) {
        if (!table.addIfKnown(run)) table.add(run, run.query().get());
    }

    @Override
    public StatementReport totals(WaitLimit limit, Consumer<String> warnings) {
        return table.report();
    }

    @Override
    public void reset(
            StatementKey pattern, long unixMicros, WaitLimit limit, Consumer<String> warnings) {
        table.reset(pattern, unixMicros);
    }
}
