package io.capstan.cli.table;

import io.capstan.core.policy.AlterRules;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// A table's policy as command-line options, with the usual keys: `version_age` is `--version-age`.
/// [io.capstan.core.policy.PolicyOptions] validates the values.
public final class PolicyFlags {
    private record Flag(String key, String label, String description) {
        String option() {
            return "--" + key.replace('_', '-');
        }
    }

    private static final List<Flag> ALL =
            List.of(
                    new Flag(
                            "replication",
                            "PROTOCOL",
                            "The replication protocol: raft or quorum (default: raft)."),
                    new Flag("replicas", "N", "Replicas of each shard (default: 3)."),
                    new Flag(
                            "shards",
                            "N",
                            "Initial number of shards (default: 12 for hash, else 1)."),
                    new Flag("partitioning", "HOW", "hash, range or directory (default: hash)."),
                    new Flag(
                            "version_age",
                            "TIME",
                            "How long old versions are kept (default: 10m)."),
                    new Flag(
                            "consistency",
                            "LEVEL",
                            "The level of reads that name none (default: linearizable; with"
                                    + " replication=quorum eventual)."),
                    new Flag(
                            "consistency_floor",
                            "LEVEL",
                            "The weakest level that a request may use (default: any)."),
                    new Flag(
                            "commit_wait",
                            "HOW",
                            "With replication=raft: on gives external consistency; each write waits"
                                    + " twice clock.max_error (default: off)."),
                    new Flag(
                            "read_quorum",
                            "N",
                            "With replication=quorum: how many replicas must answer a read; one,"
                                    + " local_majority, majority, all or a number (default: majority)."),
                    new Flag(
                            "write_quorum",
                            "N",
                            "With replication=quorum: how many replicas must store a write before"
                                    + " it is acknowledged (default: majority)."),
                    new Flag(
                            "conflict",
                            "HOW",
                            "With replication=quorum: how to resolve concurrent writes to a row."
                                    + " lww: the later one wins; siblings: both are kept until a"
                                    + " client"
                                    + " merges them. Required."),
                    new Flag(
                            "conditional",
                            "HOW",
                            "With replication=quorum: on supports kv cas on every row (default:"
                                    + " off)."),
                    new Flag(
                            "sloppy",
                            "HOW",
                            "With replication=quorum: on lets other nodes accept writes for"
                                    + " replicas that are down (default: off)."),
                    new Flag(
                            "ttl",
                            "TIME",
                            "With replication=quorum: the lifetime of a value (default:"
                                    + " unlimited)."));

    private final CommandSpec spec = CommandSpec.create();

    public PolicyFlags() {
        this(false);
    }

    /// For an existing table, an option has no default. Those that cannot change are hidden, and
    /// still parsed, so that the refusal can give the reason.
    PolicyFlags(boolean tableExists) {
        for (Flag flag : ALL)
            spec.addOption(
                    OptionSpec.builder(flag.option())
                            .type(String.class)
                            .paramLabel(flag.label())
                            .description(
                                    tableExists
                                            ? flag.description()
                                                    .replaceAll(" \\(default: .*\\)", "")
                                            : flag.description())
                            .hidden(tableExists && AlterRules.isFixed(flag.key()))
                            .build());
    }

    /// The options, to be mixed into a command.
    public CommandSpec spec() {
        return spec;
    }

    /// The options that were given, by policy key.
    public SortedMap<String, String> given() {
        TreeMap<String, String> given = new TreeMap<>();
        for (Flag flag : ALL) {
            String value = spec.findOption(flag.option()).getValue();
            if (value != null) given.put(flag.key(), value);
        }
        return given;
    }
}
