package io.capstan.backup.cluster;

import io.capstan.backup.row.RowCursor;
import io.capstan.backup.row.SavedRow;
import io.capstan.client.net.CapstanClient;
import io.capstan.client.net.CapstanException;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Role;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.Roles;
import io.capstan.core.catalog.CatalogKeys;
import io.capstan.core.catalog.TableEntry;
import io.capstan.core.compat.ReleasedRoles;
import io.capstan.core.consistency.TablePolicy;
import io.capstan.core.id.TableId;
import io.capstan.core.request.ErrorCode;
import io.capstan.core.secret.AccessKey;
import io.capstan.core.time.HybridTime;
import io.capstan.core.wire.RoleCodec;
import io.capstan.sql.parser.Identifiers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/// The users, roles and grants in a backup. They are the only row of a saved table `system`, so
/// they are checksummed and verified like all other rows.
public record SavedUsers(Roles roles) {
    public static final TableEntry TABLE =
            new TableEntry(TableId.SYSTEM, "system", TablePolicy.DEFAULT);

    /// The present ones; empty if the cluster never had any, or the client may not read them.
    public static Optional<SavedUsers> of(CapstanClient client, Consumer<String> notices) {
        try {
            return Optional.of(BlockingRequests.read(client::roles))
                    .filter(roles -> !roles.all().equals(Roles.INITIAL.all()))
                    .map(SavedUsers::new);
        } catch (CapstanException e) {
            if (!e.is(ErrorCode.PERMISSION_DENIED)) throw e;
            notices.accept("users and grants are not saved: that needs administer on *");
            return Optional.empty();
        }
    }

    public static SavedUsers read(RowCursor rows) {
        return new SavedUsers(
                RoleCodec.decodeAll(
                        Optional.ofNullable(rows.next())
                                .map(row -> row.values().getFirst().bytes())));
    }

    public RowCursor rows() {
        var row =
                new SavedRow(
                        TABLE.policy().partitioning().routingKey(CatalogKeys.ROLES),
                        List.of(new SavedRow.Value(ReleasedRoles.encode(roles), HybridTime.ZERO)));
        return new ArrayDeque<>(List.of(row))::poll;
    }

    /// The statements that would bring back the saved memberships which present roles lack.
    public List<String> missingMemberships(Roles present) {
        List<String> grants = new ArrayList<>();
        for (Role now : present.all())
            for (String group : savedGroupsOf(now))
                if (!now.memberOf().contains(group))
                    grants.add(
                            "GRANT %s TO %s"
                                    .formatted(
                                            Identifiers.quote(group),
                                            Identifiers.quote(now.name())));
        return grants;
    }

    /// Creates those that the cluster lacks, all or none, and returns their number. Present roles
    /// stay as they are, so that no old password or revoked grant returns to them. They only rejoin
    /// a created role that has no rights of its own: its restrictive policies would else bind
    /// nobody.
    public int restore(CapstanClient client) {
        return restore(client, true);
    }

    public int restore(CapstanClient client, boolean withAccessKeys) {
        Roles present = client.roles();
        List<Role> missing =
                roles.all().stream().filter(role -> present.find(role.name()).isEmpty()).toList();
        List<RoleChange> changes = new ArrayList<>();
        for (Role role : missing) changes.add(new RoleChange.Create(role.name(), role.canLogIn()));
        for (Role role : missing) {
            changes.add(new RoleChange.SetPassword(role.name(), role.password()));
            roles.attributes(role.name())
                    .forEach((name, value) ->
                            changes.add(
                                    new RoleChange.SetAttribute(
                                            role.name(), name, Optional.of(value))));
            for (Grant grant : role.grants())
                changes.add(new RoleChange.AddGrant(role.name(), grant));
            for (String other : role.memberOf())
                changes.add(new RoleChange.AddMembership(role.name(), other));
            for (Role member : present.all())
                if (isOnlyAName(role) && savedGroupsOf(member).contains(role.name()))
                    changes.addAll(membership(member.name(), role.name()));
        }
        if (!withAccessKeys) changes.removeIf(AccessKey::isChangedBy);
        client.changeRoles(changes);
        return missing.size();
    }

    private boolean isOnlyAName(Role role) {
        return role.grants().isEmpty()
                && role.memberOf().isEmpty()
                && roles.attributes(role.name()).isEmpty();
    }

    private List<String> savedGroupsOf(Role role) {
        return roles.find(role.name()).map(Role::memberOf).orElse(List.of());
    }

    private List<RoleChange> membership(String member, String group) {
        List<RoleChange> changes = new ArrayList<>();
        changes.add(new RoleChange.AddMembership(/* role= */ member, /* memberOf= */ group));
        for (String mark : List.of(Roles.ADMIN_OF + group, Roles.PLAIN_MEMBER_OF + group)) {
            String value = roles.attributes(member).get(mark);
            if (value != null)
                changes.add(new RoleChange.SetAttribute(member, mark, Optional.of(value)));
        }
        return changes;
    }
}
