package io.capstan.core.policy;

import io.capstan.core.consistency.Durations;
import io.capstan.core.consistency.QuorumPolicy;
import io.capstan.core.consistency.TablePolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/// Decides which options of an existing table can change, and what users must know about a change.
public final class AlterRules {
    /// An option that keeps the value that the table was created with.
    private record Fixed(String option, String why, String howToCopy) {}

    private static final String RESTORE = "capstan backup create and backup restore --rename";

    /// A backup fits only a table with the same form of rows.
    private static final String EXPORT = "capstan kv export and kv import, or INSERT ... SELECT";

    private static final List<Fixed> FIXED =
            List.of(
                    new Fixed("replication", "each protocol stores rows in its own form", EXPORT),
                    new Fixed("partitioning", "it decides which shard holds a row", EXPORT),
                    new Fixed(
                            "shards",
                            "it only says how many the table began with, and capstan shard split"
                                    + " and shard merge change those of a table with a log",
                            RESTORE),
                    new Fixed(
                            "conflict",
                            "replicas with different rules would keep different values",
                            EXPORT),
                    new Fixed(
                            "conditional",
                            "plain writes would bypass the consensus of a row",
                            RESTORE),
                    new Fixed(
                            "sloppy",
                            "a node must know from the start whether a table has spares",
                            RESTORE));

    private AlterRules() {}

    public static boolean isFixed(String option) {
        return FIXED.stream().anyMatch(fixed -> fixed.option().equals(option));
    }

    /// The policy with these options changed; `consistency_floor=none` removes the floor.
    public static PolicyCheck apply(TablePolicy policy, Map<String, String> changes) {
        Map<String, String> options = PolicyOptions.toOptions(policy);
        options.putAll(changes);
        if (value(options, "consistency_floor").equals("none")) options.remove("consistency_floor");
        return check(policy, options);
    }

    /// Whether a table can get from one policy to the other.
    public static PolicyCheck check(TablePolicy from, TablePolicy to) {
        return check(from, PolicyOptions.toOptions(to));
    }

    private static PolicyCheck check(TablePolicy from, Map<String, String> options) {
        Map<String, String> old = PolicyOptions.toOptions(from);
        for (Fixed fixed : FIXED) {
            String name = fixed.option();
            boolean applies = old.containsKey(name) || from.quorum().isPresent();
            if (applies && !value(old, name).equals(value(options, name)))
                return needsCopy(
                        name + " cannot change: " + fixed.why(),
                        fixed.howToCopy(),
                        name + "=" + value(old, name));
        }
        PolicyCheck check = PolicyOptions.parse(options);
        if (!(check instanceof PolicyCheck.Accepted(TablePolicy to, List<String> notices)))
            return check;
        if (from.quorum().isPresent()
                && new QuorumSizes(from).supportsLinearizable()
                        != new QuorumSizes(to).supportsLinearizable())
            return needsCopy(
                    "the consistency of a quorum table cannot change to or from linearizable: that"
                            + " level needs another kind of write",
                    RESTORE,
                    "consistency=" + from.consistency());
        List<String> all = new ArrayList<>(notices);
        all.addAll(notices(from, to));
        return new PolicyCheck.Accepted(to, all);
    }

    private static String value(Map<String, String> options, String name) {
        return options.getOrDefault(name, "off").strip().toLowerCase(Locale.ROOT);
    }

    private static PolicyCheck needsCopy(String reason, String how, String nearest) {
        return new PolicyCheck.Refused(
                reason
                        + "; create another table with the new policy, and copy the rows with "
                        + how,
                nearest);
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
