package io.capstan.core.access;

import io.capstan.core.time.HybridTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/// Since when each role has had what lets it read: its existence, grants, memberships and
/// attributes. The times are attributes that only [#stamped] sets. What has none is older than all
/// history.
public final class RoleTimes {
    private static final String SINCE = "since ";
    private static final String CREATED = SINCE + "created";
    private static final String INHERITS = SINCE + "inherit";

    /// Twice as long as any history is kept. Older times are forgotten, except those of creation.
    private static final long KEPT_MILLIS = Duration.ofDays(14).toMillis();

    private RoleTimes() {}

    /// `after`, with the time `now` for all that `before` lacks.
    public static Roles stamped(
            Roles before, Roles after, List<RoleChange> changes, HybridTime now) {
        Set<String> created = new TreeSet<>();
        for (RoleChange change : changes)
            if (change instanceof RoleChange.Create) created.add(change.role());
        // What a transaction has granted counts from its commit, which may also have masked rows.
        List<HybridTime> settled =
                changes.stream()
                        .filter(change ->
                                change instanceof RoleChange.Drop
                                        && change.role().startsWith(Roles.UNDO_PREFIX))
                        .map(drop -> created(before, drop.role()))
                        .filter(time -> time.isAfter(HybridTime.ZERO))
                        .toList();
        SortedMap<String, SortedMap<String, String>> all = new TreeMap<>();
        for (Role role : after.all()) {
            SortedMap<String, String> own = new TreeMap<>(after.attributes(role.name()));
            own.keySet().removeIf(name -> name.startsWith(SINCE));
            all.put(role.name(), own);
            Set<String> had =
                    created.contains(role.name())
                            ? Collections.emptySet()
                            : facts(before, before.find(role.name()).orElseThrow());
            for (String fact : facts(after, role)) {
                HybridTime time = had.contains(fact) ? time(before, role.name(), fact) : now;
                if (settled.contains(time) && !fact.equals(CREATED)) time = now;
                if (time.isAfter(HybridTime.ZERO)
                        && (fact.equals(CREATED) || time.plusMillis(KEPT_MILLIS).isAfter(now)))
                    own.put(fact, Long.toString(time.value()));
            }
        }
        return new Roles(after.all(), all);
    }

    /// Tells a role from an earlier one of its name.
    public static HybridTime created(Roles roles, String role) {
        return time(roles, role, CREATED);
    }

    /// No role has gained anything after this time.
    public static HybridTime latest(Roles roles) {
        HybridTime latest = HybridTime.ZERO;
        for (Role role : roles.all())
            for (String name : roles.attributes(role.name()).keySet())
                if (name.startsWith(SINCE))
                    latest = HybridTime.max(latest, time(roles, role.name(), name));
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
        return new Roles(kept, attributes);
    }

    private static Set<String> facts(Roles roles, Role role) {
        Set<String> facts = new TreeSet<>(List.of(CREATED, INHERITS));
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
        String value = roles.attributes(role).get(fact);
        return value == null ? HybridTime.ZERO : new HybridTime(Long.parseLong(value));
    }
}
