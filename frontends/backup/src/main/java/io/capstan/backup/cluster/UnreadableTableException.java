package io.capstan.backup.cluster;

import io.capstan.backup.BackupException;
import io.capstan.backup.format.Gap;
import io.capstan.client.net.CapstanException;
import io.capstan.core.catalog.TableEntry;
import java.util.Optional;

/// A read of a table has failed for good, or would give only a part of its rows.
public final class UnreadableTableException extends BackupException {
    private static final long serialVersionUID = 1L;

    private final transient Optional<Gap> gap;

    public UnreadableTableException(TableEntry table, CapstanException failure) {
        super(
                "cannot read table %s: %s; check `capstan status`, or choose other tables with --table",
                table.name(), failure.getMessage());
        String name = TableSelection.nameFor(table);
        gap =
                Optional.of(
                                new Gap(
                                        name,
                                        true,
                                        name
                                                + " is left out, because "
                                                + table.name()
                                                + " could not be read: "
                                                + failure.getMessage()))
                        .filter(_ -> BlockingRequests.isTemporary(failure));
    }

    /// For a table that a restore has closed.
    UnreadableTableException(TableEntry table) {
        super(
                "%s is in the middle of a restore; finish that, or choose other tables with --table",
                table.name());
        String name = TableSelection.nameFor(table);
        String why = table.name() + " was in the middle of a restore";
        gap = Optional.of(new Gap(name, true, name + " is left out, because " + why));
    }

    /// What a backup lacks without the table; empty if not the replicas were the reason, but for
    /// example a grant.
    public Optional<Gap> gap() {
        return gap;
    }
}
