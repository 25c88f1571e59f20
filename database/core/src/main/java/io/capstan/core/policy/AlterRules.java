package io.capstan.core.policy;

import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.consistency.Trait;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/// Decides which options of an existing table can change, and what users must know about a change.
public final class AlterRules {
    static final String RESTORE = "capstan backup create and backup restore --rename";

    /// A backup fits only a table with the same form of rows.
    static final String EXPORT = "capstan kv export and kv import, or INSERT ... SELECT";

    /// An option that keeps the value that the table was created with.
    private record Fixed(String option, String why) {}

    private static final List<Fixed> FIXED =
            List.of(
                    new Fixed("durability", withAdvice("it decides where the rows are", EXPORT)),
                    new Fixed(
                            "replication",
                            withAdvice("each protocol stores rows in its own form", EXPORT)),
                    new Fixed(
                            "partitioning",
                            withAdvice("it decides which shard holds a row", EXPORT)),
                    new Fixed(
                            "shards",
                            withAdvice(
                                    "it only says how many the table began with, and capstan shard split"
                                            + " and shard merge change those of a table with a log",
                                    RESTORE)));

    private AlterRules() {}

    static boolean changesFixedOption(
            ProtocolRegistry protocols, TablePolicy from, Map<String, String> changes) {
        List<Fixed> fixed =
                protocols.named(from.replication()).map(AlterRules::fixedOptions).orElse(FIXED);
        return fixedRefusal(fixed, from, changed(from, changes)).isPresent();
    }

    /// As [ProtocolRegistry#alter], for a client: unless the protocol is built in, the result is a
    /// [draft][PolicyOptions#draft].
    public static PolicyCheck apply(TablePolicy policy, Map<String, String> changes) {
        if (!policy.describesProtocol()) return ProtocolRegistry.BUILT_IN.alter(policy, changes);
        Map<String, String> options = changed(policy, changes);
        return fixedRefusal(FIXED, policy, options).orElseGet(() -> PolicyOptions.draft(options));
    }

    /// Whether a table can get from one policy to the other, which may be a draft. A policy that
    /// has only the name of its protocol leaves the protocol's options as they are.
    public static PolicyCheck check(ProtocolRegistry protocols, TablePolicy from, TablePolicy to) {
        Map<String, String> options = PolicyOptions.toOptions(to);
        if (!to.describesProtocol()) from.protocolOptions().forEach(options::putIfAbsent);
        return check(protocols, from, options);
    }

    static PolicyCheck alter(
            ProtocolRegistry protocols, TablePolicy from, Map<String, String> changes) {
        return new Advice(its -> check(protocols, from, changed(from, its)), changes)
                .result(smallerChanges(from, changes));
    }

    /// What to advise if the rules would change a fixed option: a number of replicas between the
    /// asked and the present one, or at last no change at all.
    private static List<Map<String, String>> smallerChanges(
            TablePolicy from, Map<String, String> changes) {
        List<Map<String, String>> smaller = new ArrayList<>();
        String asked = value(changes, "replicas");
        int replicas = asked.matches("\\d") ? Integer.parseInt(asked) : from.replicas();
        while (replicas != from.replicas()) {
            replicas += Integer.signum(from.replicas() - replicas);
            smaller.add(new TreeMap<>(changes));
            smaller.getLast().put("replicas", Integer.toString(replicas));
        }
        smaller.add(PolicyOptions.toOptions(from));
        smaller.getLast().keySet().retainAll(changes.keySet());
        return smaller;
    }

    private static Map<String, String> changed(TablePolicy policy, Map<String, String> changes) {
        Map<String, String> options = PolicyOptions.toOptions(policy);
        options.putAll(changes);
        if (value(options, "consistency_floor").equals("none")) options.remove("consistency_floor");
        return options;
    }

    private static PolicyCheck check(
            ProtocolRegistry protocols, TablePolicy from, Map<String, String> options) {
        ProtocolRules rules = protocols.named(from.replication()).orElse(null);
        if (rules == null) return protocols.parse(PolicyOptions.toOptions(from));
        PolicyCheck check =
                fixedRefusal(fixedOptions(rules), from, options)
                        .or(() -> refusalAtAnyLevel(protocols, from, options))
                        .orElseGet(() -> protocols.check(options));
        if (!(check instanceof PolicyCheck.Accepted(TablePolicy to, List<String> notices)))
            return check;
        Optional<PolicyCheck.Refused> refusal =
                rules.refusalToAlter(from, to).or(() -> traitsRefusal(from, to));
        if (refusal.isPresent()) return refusal.get();
        List<String> all = new ArrayList<>(notices);
        all.addAll(notices(from, to));
        return new PolicyCheck.Accepted(to, all);
    }

    /// A table of another kind may not support the present level. Its kind is the better reason.
    private static Optional<PolicyCheck> refusalAtAnyLevel(
            ProtocolRegistry protocols, TablePolicy from, Map<String, String> options) {
        if (!from.describesProtocol()) return Optional.empty();
        Map<String, String> rest = new TreeMap<>(options);
        rest.keySet().removeAll(List.of("consistency", "consistency_floor", "commit_wait"));
        return protocols.check(rest) instanceof PolicyCheck.Accepted to
                ? traitsRefusal(from, to.policy().withConsistency(from.consistency()))
                        .map(PolicyCheck.class::cast)
                : Optional.empty();
    }

    private static List<Fixed> fixedOptions(ProtocolRules rules) {
        List<Fixed> all = new ArrayList<>(FIXED);
        for (ProtocolOption own : rules.options())
            own.whyFixed().ifPresent(why -> all.add(new Fixed(own.name(), why)));
        return all;
    }

    private static Optional<PolicyCheck> fixedRefusal(
            List<Fixed> all, TablePolicy from, Map<String, String> options) {
        Map<String, String> old = PolicyOptions.toOptions(from);
        for (Fixed fixed : all) {
            String name = fixed.option();
            if (!value(old, name).equals(value(options, name)))
                return Optional.of(
                        new PolicyCheck.Refused(
                                name + " cannot change: " + fixed.why(),
                                name + "=" + value(old, name)));
        }
        return Optional.empty();
    }

    /// Clients and SQL catalogs keep what they have learnt from a table's traits.
    private static Optional<PolicyCheck.Refused> traitsRefusal(TablePolicy from, TablePolicy to) {
        if (Stream.of(Trait.values()).allMatch(trait -> from.has(trait) == to.has(trait)))
            return Optional.empty();
        Map<String, String> wanted = PolicyOptions.toOptions(to);
        String before =
                PolicyOptions.toOptions(from).entrySet().stream()
                        .filter(old -> !old.getValue().equals(wanted.get(old.getKey())))
                        .map(Map.Entry::toString)
                        .collect(Collectors.joining(" "));
        return Optional.of(
                new PolicyCheck.Refused(
                        withAdvice("this would change what kind of table it is", EXPORT), before));
    }

    private static String value(Map<String, String> options, String name) {
        return options.getOrDefault(name, name.equals("durability") ? "log" : "off")
                .strip()
                .toLowerCase(Locale.ROOT);
    }

    static String withAdvice(String reason, String howToCopy) {
        return reason
                + "; create another table with the new policy, and copy the rows with "
                + howToCopy;
    }

    private static List<String> notices(TablePolicy from, TablePolicy to) {
        List<String> notices = new ArrayList<>();
        if (to.versionAge().compareTo(from.versionAge()) > 0)
            notices.add(
                    "removed versions do not return: the history grows from "
                            + Durations.format(from.versionAge())
                            + " to "
                            + Durations.format(to.versionAge())
                            + " as time passes");
        if (!from.quorum().map(QuorumPolicy::ttl).equals(to.quorum().map(QuorumPolicy::ttl)))
            notices.add("the ttl applies to later writes; existing rows keep their expiry");
        if (concernsClients(from, to))
            notices.add(
                    "connected clients follow within seconds; clients of earlier releases must open"
                            + " the table again");
        return notices;
    }

    /// Clients choose the level of a read, and whether a transaction waits.
    private static boolean concernsClients(TablePolicy from, TablePolicy to) {
        return !from.consistency().equals(to.consistency()) || from.commitWait() != to.commitWait();
    }
}
