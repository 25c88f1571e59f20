package io.capstan.sql.replication;

import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/// A command of the replication protocol, which a replication connection accepts besides SQL.
public sealed interface ReplicationCommand {
    record IdentifySystem() implements ReplicationCommand {}

    record CreateSlot(String name, boolean isTemporary, String plugin, Snapshot snapshot)
            implements ReplicationCommand {}

    record DropSlot(String name, boolean waits) implements ReplicationCommand {}

    record Start(String slot, long position, Map<String, String> options)
            implements ReplicationCommand {}

    /// What becomes of the snapshot at which a new slot starts.
    enum Snapshot {
        EXPORT,
        USE,
        NOTHING
    }

    /// Empty if the text is SQL.
    static Optional<ReplicationCommand> parse(String text) {
        var words = new CommandWords(text);
        for (String physical :
                List.of(
                        "BASE_BACKUP",
                        "TIMELINE_HISTORY",
                        "READ_REPLICATION_SLOT",
                        "UPLOAD_MANIFEST")) if (words.accept(physical)) throw physicalRefused();
        if (words.accept("ALTER_REPLICATION_SLOT"))
            throw SqlException.unsupported("ALTER_REPLICATION_SLOT");
        ReplicationCommand command;
        if (words.accept("IDENTIFY_SYSTEM")) command = new IdentifySystem();
        else if (words.accept("CREATE_REPLICATION_SLOT")) command = createSlot(words);
        else if (words.accept("DROP_REPLICATION_SLOT"))
            command = new DropSlot(words.name(), words.accept("WAIT"));
        else if (words.accept("START_REPLICATION")) command = start(words);
        else return Optional.empty();
        words.expectEnd();
        return Optional.of(command);
    }

    static SqlException physicalRefused() {
        return SqlException.unsupported("physical replication")
                .withHint("Use logical replication, with replication=database; or capstan backup.");
    }

    private static ReplicationCommand createSlot(CommandWords words) {
        String name = words.name();
        boolean isTemporary = words.accept("TEMPORARY");
        if (words.accept("PHYSICAL")) throw physicalRefused();
        words.expect("LOGICAL");
        String plugin = words.name();
        Map<String, String> options = words.options();
        if (words.accept("NOEXPORT_SNAPSHOT")) options.put("snapshot", "nothing");
        else if (words.accept("USE_SNAPSHOT")) options.put("snapshot", "use");
        else if (words.accept("EXPORT_SNAPSHOT")) options.put("snapshot", "export");
        if (words.accept("TWO_PHASE") || StreamOptions.isOn(options, "two_phase"))
            throw SqlException.unsupported("two-phase decoding");
        // Every slot survives a failover.
        for (String option : options.keySet())
            if (!List.of("snapshot", "two_phase", "failover").contains(option))
                throw SqlErrors.of(SqlState.SYNTAX_ERROR, "unrecognized option: %s", option);
        return new CreateSlot(
                name, isTemporary, plugin, snapshot(options.getOrDefault("snapshot", "export")));
    }

    private static Snapshot snapshot(String word) {
        for (Snapshot each : Snapshot.values())
            if (each.name().toLowerCase(Locale.ROOT).equals(word)) return each;
        throw SqlErrors.of(
                SqlState.INVALID_PARAMETER_VALUE,
                "unrecognized value for CREATE_REPLICATION_SLOT option \"snapshot\": \"%s\"",
                word);
    }

    private static ReplicationCommand start(CommandWords words) {
        if (!words.accept("SLOT")) throw physicalRefused();
        String slot = words.name();
        if (!words.accept("LOGICAL")) throw physicalRefused();
        return new Start(slot, words.position(), words.options());
    }
}
