package io.capstan.core.access;

import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Since when each role has had what lets it read: its existence, grants, memberships and
/// attributes. Only [#stamped] sets the times. What has none is older than all history.
public final class RoleTimes {
    private static final String SINCE = "since ";
    private static final String CREATED = SINCE + "created";
    private static final String INHERITS = SINCE + "inherit";

    private static final String RENAMED = SINCE + "renamed";

    /// These two tell [#stamped] of a rename and of an undo, and are never stored.
    private static final String FORMER_NAME = SINCE + "named";

    private static final String RESTORED = SINCE + "undo ";

    /// Twice as long as any history is kept. Older times are forgotten, except those that identify
    /// a role.
    private static final long KEPT_MILLIS = Duration.ofDays(14).toMillis();

    private RoleTimes() {}

    /// `after`, with the time `now` for all that `before` lacks.
    public static Roles stamped(
            Roles before, Roles after, List<RoleChange> changes, HybridTime now) {
        Map<String, String> formerNames = formerNames(before, changes);
        // What a transaction has granted counts from its commit, which may also have masked rows.
        SortedMap<String, UndecidedChange> undecided = new TreeMap<>(after.history().undecided());
        List<HybridTime> settled =
                before.history().undecided().entrySet().stream()
                        .filter(each -> !undecided.containsKey(each.getKey()))
                        .map(each -> each.getValue().since())
                        .toList();
        undecided.replaceAll((name, change) ->
                before.history()
                        .undecided()
                        .getOrDefault(name, new UndecidedChange(change.undo(), now)));
        SortedMap<String, SortedMap<String, HybridTime>> times = new TreeMap<>();
        SortedMap<String, SortedMap<String, String>> all = new TreeMap<>();
        for (Role role : after.all()) {
            SortedMap<String, String> own = new TreeMap<>(after.attributes(role.name()));
            own.keySet().removeIf(name -> name.startsWith(SINCE));
            all.put(role.name(), own);
            Map<String, HybridTime> had = earlierTimes(before, role, formerNames);
            for (String fact : facts(after, role)) {
                boolean identifies = fact.equals(CREATED) || fact.equals(RENAMED);
                String restored = after.attributes(role.name()).get(RESTORED + fact);
                HybridTime time =
                        restored != null
                                ? new HybridTime(Long.parseLong(restored))
                                : had.getOrDefault(fact, now);
                if (settled.contains(time) && !identifies) time = now;
                if (time.isAfter(HybridTime.ZERO)
                        && (identifies || time.plusMillis(KEPT_MILLIS).isAfter(now)))
                    times.computeIfAbsent(role.name(), name -> new TreeMap<>()).put(fact, time);
            }
        }
        return new Roles(after.all(), all).withHistory(new RoleHistory(times, undecided));
    }

    /// What each role was called before the changes. New ones are absent.
    private static Map<String, String> formerNames(Roles before, List<RoleChange> changes) {
        Map<String, String> names = new TreeMap<>();
        before.all().forEach(role -> names.put(role.name(), role.name()));
        for (RoleChange change : changes) {
            if (change instanceof RoleChange.Create) names.remove(change.role());
            if (change instanceof RoleChange.SetAttribute set && set.name().equals(FORMER_NAME)) {
                names.remove(set.role());
                set.value().map(names::get).ifPresent(former -> names.put(set.role(), former));
            }
        }
        return names;
    }

    /// The times of what is not new about a role. The time of its creation covers that it inherits.
    private static Map<String, HybridTime> earlierTimes(
            Roles before, Role role, Map<String, String> formerNames) {
        Map<String, HybridTime> times = new TreeMap<>();
        String former = formerNames.get(role.name());
        if (former == null) {
            times.put(INHERITS, HybridTime.ZERO);
            times.put(RENAMED, HybridTime.ZERO);
            return times;
        }
        Role old = before.find(former).orElseThrow();
        for (String fact : facts(before, old.withMemberOf(List.of())))
            times.put(fact, time(before, former, fact));
        for (String group : role.memberOf()) {
            String formerGroup = formerNames.get(group);
            if (formerGroup != null && old.memberOf().contains(formerGroup))
                times.put(ofMembership(group), time(before, former, ofMembership(formerGroup)));
        }
        if (!former.equals(role.name())) times.remove(RENAMED);
        return times;
    }

    /// Follows the changes that replace a role by one of another name, so that it and its members
    /// keep their times.
    public static RoleChange renaming(String from, String to) {
        return new RoleChange.SetAttribute(to, FORMER_NAME, Optional.of(from));
    }

    /// Follows the undo of `changes`, so that what returns has its times of `before`.
    public static List<RoleChange> restoring(Roles before, Roles after, List<RoleChange> changes) {
        Map<String, String> formerNames = formerNames(before, changes);
        Predicate<String> stays = name -> name.equals(formerNames.get(name));
        List<RoleChange> restored = new ArrayList<>();
        for (Role role : before.all()) {
            Set<String> lost = facts(before, role);
            after.find(role.name())
                    .filter(now -> stays.test(now.name()))
                    .map(now -> now.withMemberOf(now.memberOf().stream().filter(stays).toList()))
                    .ifPresent(now -> lost.removeAll(facts(after, now)));
            for (String fact : lost)
                restored.add(
                        new RoleChange.SetAttribute(
                                role.name(),
                                RESTORED + fact,
                                Optional.of(
                                        Long.toString(time(before, role.name(), fact).value()))));
        }
        return restored;
    }

    public static boolean isTime(String attribute) {
        return attribute.startsWith(SINCE);
    }

    /// Tells a role from an earlier one of its name.
    public static HybridTime created(Roles roles, String role) {
        return HybridTime.max(time(roles, role, CREATED), time(roles, role, RENAMED));
    }

    /// No role has gained anything after this time.
    public static HybridTime latest(Roles roles) {
        HybridTime latest = HybridTime.ZERO;
        for (Role role : roles.all())
            for (HybridTime time : roles.history().timesOf(role.name()).values())
                latest = HybridTime.max(latest, time);
        for (UndecidedChange change : roles.history().undecided().values())
            latest = HybridTime.max(latest, change.since());
        return latest;
    }

    /// The user and its roles, with only what they have had without a break since `then`.
    public static Roles keptSince(Roles roles, String user, HybridTime then) {
        List<Role> kept = new ArrayList<>();
        SortedMap<String, SortedMap<String, String>> attributes = new TreeMap<>();
        for (Role role : roles.withInherited(user)) {
            Predicate<String> isKept = fact -> !time(roles, role.name(), fact).isAfter(then);
            if (!isKept.test(CREATED)) continue;
            kept.add(
                    role.withGrants(
                                    role.grants().stream()
                                            .filter(grant -> isKept.test(ofGrant(grant)))
                                            .toList())
                            .withMemberOf(
                                    role.memberOf().stream()
                                            .filter(other -> isKept.test(ofMembership(other)))
                                            .toList()));
            SortedMap<String, String> own = new TreeMap<>(roles.attributes(role.name()));
            own.keySet().removeIf(name -> !isKept.test(SINCE + name));
            if (!isKept.test(INHERITS)) own.put(Roles.NO_INHERIT, "");
            attributes.put(role.name(), own);
        }
        return new Roles(kept, attributes).withHistory(roles.history());
    }

    private static Set<String> facts(Roles roles, Role role) {
        Set<String> facts = new TreeSet<>(List.of(CREATED, RENAMED, INHERITS));
        role.grants().forEach(grant -> facts.add(ofGrant(grant)));
        role.memberOf().forEach(other -> facts.add(ofMembership(other)));
        for (String name : roles.attributes(role.name()).keySet()) {
            if (name.equals(Roles.NO_INHERIT)) facts.remove(INHERITS);
            if (name.equals(Roles.BYPASS_RLS) || name.startsWith(Roles.MEMBER_OF))
                facts.add(SINCE + name);
        }
        return facts;
    }

    private static String ofGrant(Grant grant) {
        return SINCE
                + grant.privilege().word()
                + " "
                + HexFormat.of().formatHex(grant.prefix().toArray())
                + " "
                + grant.tables();
    }

    private static String ofMembership(String role) {
        return SINCE + Roles.MEMBER_OF + role;
    }

    private static HybridTime time(Roles roles, String role, String fact) {
        return roles.history().timesOf(role).getOrDefault(fact, HybridTime.ZERO);
    }
}
