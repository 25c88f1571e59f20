package io.capstan.core.policy;

import io.capstan.core.consistency.ParseResult;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.NodeId;
import io.capstan.core.shard.ShardDescriptor;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// The protocols that a program knows. Nodes, and whatever runs beside them, get all from
/// `node.Protocols`. A client has only [#BUILT_IN]; it finds the traits and options of other tables
/// in their policies, and leaves checking them to the node ([PolicyOptions#draft]).
///
/// @param all the default protocol first
public record ProtocolRegistry(List<ProtocolRules> all) {
    /// The protocols whose options are components of [TablePolicy].
    public static final ProtocolRegistry BUILT_IN =
            new ProtocolRegistry(List.of(RaftRules.INSTANCE, QuorumRules.INSTANCE));

    public ProtocolRegistry {
        all = List.copyOf(all);
    }

    public Optional<ProtocolRules> named(String name) {
        return all.stream().filter(rules -> rules.name().equals(name)).findFirst();
    }

    public List<String> names() {
        return all.stream().map(ProtocolRules::name).toList();
    }

    /// The names of all table options.
    public List<String> optionNames() {
        Stream<String> own =
                all.stream().flatMap(rules -> rules.options().stream()).map(ProtocolOption::name);
        return Stream.concat(PolicyOptions.COMMON.stream(), own).distinct().toList();
    }

    /// The protocols that declare this option.
    public List<ProtocolRules> withOption(String name) {
        return all.stream()
                .filter(rules -> rules.options().stream().anyMatch(own -> own.name().equals(name)))
                .toList();
    }

    /// The policy that these options describe, with defaults for the others.
    public PolicyCheck parse(Map<String, String> options) {
        return new Advice(this::check, options).result(List.of());
    }

    /// A refusal has only the advice of the first rule that is broken.
    PolicyCheck check(Map<String, String> options) {
        try {
            return new PolicyParser(this, new OptionValues(options)).parse();
        } catch (InvalidOptionException refusal) {
            return refusal.result;
        }
    }

    /// The policy with these options changed; `consistency_floor=none` removes the floor.
    public PolicyCheck alter(TablePolicy policy, Map<String, String> changes) {
        return AlterRules.alter(this, policy, changes);
    }

    /// The most replicas, up to `limit`, that such a table can have; empty if it needs more.
    public OptionalInt mostReplicas(TablePolicy policy, int limit) {
        Map<String, String> options = PolicyOptions.toOptions(policy);
        for (int replicas = limit; replicas > 0; replicas--) {
            options.put("replicas", Integer.toString(replicas));
            if (check(options) instanceof PolicyCheck.Accepted) return OptionalInt.of(replicas);
        }
        return OptionalInt.empty();
    }

    /// Invalid if the policy's protocol is not among these.
    public ParseResult<Guarantees> guarantees(TablePolicy policy) {
        Optional<ProtocolRules> rules = named(policy.replication());
        if (rules.isPresent()) return new ParseResult.Value<>(rules.get().guarantees(policy));
        return new ParseResult.Invalid<>(
                "this release does not support replication="
                        + policy.replication()
                        + "; use "
                        + OptionValues.alternatives(names()));
    }

    /// As [ProtocolRules#serves]; a majority decides if the protocol is not among these.
    public boolean serves(TablePolicy policy, ShardDescriptor shard, Predicate<NodeId> up) {
        return named(policy.replication()).orElse(all.getFirst()).serves(policy, shard, up);
    }
}
