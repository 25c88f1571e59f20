package io.capstan.kernel.roles;

import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.PasswordVerifier;
import io.capstan.core.access.Role;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.RoleHistory;
import io.capstan.core.access.RoleNames;
import io.capstan.core.access.Roles;
import io.capstan.core.access.UndecidedChange;
import io.capstan.core.field.Fields;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.request.Refusal;
import io.capstan.core.request.Request;
import io.capstan.core.secret.AccessKey;
import io.capstan.core.time.HybridTime;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/// Applies changes to a copy of the roles.
///
/// Invariants
/// 1. `root` exists, can log in and may do everything.
/// 2. Every membership names an existing role, and memberships form no cycle.
public final class RoleEditor {
    private final SortedMap<String, Role> roles = new TreeMap<>();

    private final SortedMap<String, SortedMap<String, String>> attributes = new TreeMap<>();

    private final SortedMap<String, SortedMap<String, HybridTime>> times;
    private final SortedMap<String, UndecidedChange> undecided;

    public RoleEditor(Roles before) {
        times = new TreeMap<>(before.history().times());
        undecided = new TreeMap<>(before.history().undecided());
        before.all().forEach(this::put);
        for (String name : roles.keySet())
            attributes.put(name, new TreeMap<>(before.attributes(name)));
    }

    public Roles result() {
        return new Roles(roles.values(), attributes).withHistory(new RoleHistory(times, undecided));
    }

    /// Why the change is refused; empty if it was applied.
    public Optional<Refusal> apply(RoleChange change) {
        String name = change.role();
        Optional<String> badName = RoleNames.problem(name);
        if (badName.isPresent()) return invalid(badName.get());
        Role role = roles.get(name);
        if (role == null && change instanceof RoleChange.Drop drop && drop.ifExists())
            return Optional.empty();
        if (role == null)
            return change instanceof RoleChange.Create create
                    ? put(new Role(name, create.canLogIn(), Optional.empty(), List.of(), List.of()))
                    : unknown(name);
        if (name.equals(RoleNames.ROOT)
                && !(change instanceof RoleChange.SetPassword
                        || change instanceof RoleChange.Create
                        || change instanceof RoleChange.SetAttribute
                        || change instanceof RoleChange.AddMembership
                        || change instanceof RoleChange.RemoveMembership))
            return invalid("only the password of root can be changed; create another user");
        return switch (change) {
            case RoleChange.Create unused ->
                    Optional.of(
                            new Refusal(
                                    ErrorCode.ROLE_EXISTS,
                                    "the user or role '"
                                            + name
                                            + "' exists already; choose another name"));
            case RoleChange.Drop unused -> drop(name);
            case RoleChange.SetLogin set -> put(role.withLogin(set.canLogIn()));
            case RoleChange.SetAttribute set -> {
                AccessKey.formsOf(set.name()).forEach(attributesOf(name)::remove);
                set.value().ifPresent(value -> attributesOf(name).put(set.name(), value));
                yield Optional.empty();
            }
            case RoleChange.SetPassword set ->
                    set.password().stream().allMatch(PasswordVerifier::isValid)
                            ? put(role.withPassword(set.password()))
                            : invalid(
                                    "the verifier is invalid; use SCRAM-SHA-256 with "
                                            + PasswordVerifier.MIN_ITERATIONS
                                            + " to "
                                            + PasswordVerifier.MAX_ITERATIONS
                                            + " iterations");
            case RoleChange.AddGrant(String unused, Grant grant) ->
                    refusal(grant).or(() -> put(role.withGrants(plus(role.grants(), grant))));
            case RoleChange.RemoveGrant(String unused, Grant grant) ->
                    refusal(grant).or(() -> revoke(role, grant, grant::includes));
            case RoleChange.RemoveExactGrant(String unused, Grant grant) ->
                    refusal(grant).or(() -> revoke(role, grant, grant::equals));
            case RoleChange.AddMembership(String unused, String other) ->
                    addMembership(role, other);
            case RoleChange.RemoveMembership(String unused, String other) ->
                    roles.containsKey(other) ? put(withoutMembership(role, other)) : unknown(other);
        };
    }

    /// Creates or removes the [UndecidedChange] that these fields of a [Request] name. Call it
    /// before the request's changes, so that an undo applies at most once.
    public Optional<Refusal> applyFields(Fields fields) {
        String settled = fields.get(Request.SETTLED_CHANGE).orElse(null);
        if (settled != null && undecided.remove(settled) == null)
            return Refusal.refused(
                    ErrorCode.UNKNOWN_ROLE,
                    "the change of roles " + settled + " is settled already");
        String name = fields.get(Request.UNDECIDED_CHANGE).orElse(null);
        if (name == null) return Optional.empty();
        Bytes undo = fields.get(Request.UNDO_OF_CHANGE).orElse(null);
        if (undo == null) return invalid("the undecided change " + name + " has no undo");
        if (undecided.putIfAbsent(name, new UndecidedChange(undo, HybridTime.ZERO)) != null)
            return invalid("the undecided change " + name + " exists already");
        return RoleNames.problem(name).flatMap(RoleEditor::invalid);
    }

    private Optional<Refusal> drop(String name) {
        roles.remove(name);
        attributes.remove(name);
        times.remove(name);
        roles.replaceAll((key, role) -> withoutMembership(role, name));
        return Optional.empty();
    }

    /// A revocation that a wider grant makes useless must not seem to have worked.
    private Optional<Refusal> revoke(Role role, Grant revoked, Predicate<Grant> isRemoved) {
        List<Grant> kept =
                role.grants().stream()
                        .filter(held ->
                                held.privilege() != revoked.privilege() || !isRemoved.test(held))
                        .toList();
        for (Grant held : kept)
            if (held.includes(revoked))
                return invalid(
                        role.name()
                                + " has "
                                + held
                                + ", which includes "
                                + revoked
                                + "; revoke that instead");
        return put(role.withGrants(kept));
    }

    private Optional<Refusal> addMembership(Role role, String other) {
        if (!roles.containsKey(other)) return unknown(other);
        if (Roles.withInherited(roles, other).contains(role))
            return invalid(
                    role.name()
                            + " would be a member of itself through "
                            + other
                            + "; revoke that membership first");
        return put(role.withMemberOf(plus(role.memberOf(), other)));
    }

    private SortedMap<String, String> attributesOf(String name) {
        return attributes.computeIfAbsent(name, key -> new TreeMap<>());
    }

    private Role withoutMembership(Role role, String other) {
        attributesOf(role.name()).remove(Roles.ADMIN_OF + other);
        attributesOf(role.name()).remove(Roles.PLAIN_MEMBER_OF + other);
        return role.withMemberOf(
                role.memberOf().stream().filter(each -> !each.equals(other)).toList());
    }

    private static <T> List<T> plus(List<T> list, T added) {
        return Stream.concat(list.stream(), Stream.of(added)).distinct().toList();
    }

    private Optional<Refusal> put(Role role) {
        roles.put(role.name(), role);
        return Optional.empty();
    }

    private static Optional<Refusal> refusal(Grant grant) {
        return grant.problem().flatMap(RoleEditor::invalid);
    }

    private static Optional<Refusal> unknown(String name) {
        return Refusal.refused(
                ErrorCode.UNKNOWN_ROLE,
                "there is no user or role '"
                        + name
                        + "'; `capstan user list` shows the existing ones");
    }

    private static Optional<Refusal> invalid(String why) {
        return Optional.of(new Refusal(ErrorCode.MALFORMED, why));
    }
}
