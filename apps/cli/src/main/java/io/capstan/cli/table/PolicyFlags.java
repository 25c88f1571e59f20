package io.capstan.cli.table;

import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.policy.OptionValues;
import io.capstan.core.policy.ProtocolOption;
import io.capstan.core.policy.ProtocolRules;
import io.capstan.node.Protocols;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/// A table's policy as command-line options, with the usual keys: `version_age` is `--version-age`.
/// Each protocol declares its own, and validates the values.
public final class PolicyFlags {
    private record Flag(String key, String label, String description) {

        String option() {
            return "--" + key.replace('_', '-');
        }
    }

    private static final List<Flag> COMMON =
            List.of(
                    new Flag(
                            "replication",
                            "PROTOCOL",
                            "The replication protocol: "
                                    + OptionValues.alternatives(Protocols.REGISTRY.names())
                                    + " (default: "
                                    + TablePolicy.DEFAULT.replication()
                                    + ")."),
                    new Flag("replicas", "N", "Replicas of each shard (default: 3)."),
                    new Flag(
                            "shards",
                            "N",
                            "Initial number of shards (default: 12 for hash, else 1)."),
                    new Flag(
                            "partitioning",
                            "HOW",
                            "hash, range, prefix or directory (default: hash)."),
                    new Flag(
                            "version_age",
                            "TIME",
                            "How long old versions are kept (default: 10m)."),
                    new Flag(
                            "consistency",
                            "LEVEL",
                            "The level of reads that name none (default: the protocol's, such"
                                    + " as linearizable)."),
                    new Flag(
                            "consistency_floor",
                            "LEVEL",
                            "The weakest level that a request may use (default: any)."),
                    new Flag(
                            "durability",
                            "WHERE",
                            "log, or memory for a cache that needs --max-bytes (default: log)."),
                    new Flag(
                            "commit_wait",
                            "HOW",
                            "For tables with isolation: on gives external consistency; each write waits"
                                    + " twice clock.max_error (default: off)."));

    private static final List<Flag> ALL =
            Stream.concat(
                            COMMON.stream(),
                            Protocols.REGISTRY.optionNames().stream()
                                    .filter(name -> !Protocols.REGISTRY.withOption(name).isEmpty())
                                    .map(PolicyFlags::ofProtocols))
                    .toList();

    private final CommandSpec spec = CommandSpec.create();

    public PolicyFlags() {
        this(false);
    }

    /// For an existing table, an option has no default.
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
                            .build());
    }

    private static Flag ofProtocols(String name) {
        List<ProtocolRules> owners = Protocols.REGISTRY.withOption(name);
        ProtocolOption option =
                owners.getFirst().options().stream()
                        .filter(own -> own.name().equals(name))
                        .findFirst()
                        .orElseThrow();
        String protocols =
                OptionValues.alternatives(owners.stream().map(ProtocolRules::name).toList());
        String help = Character.toLowerCase(option.help().charAt(0)) + option.help().substring(1);
        return new Flag(name, option.label(), "With replication=" + protocols + ": " + help);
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
