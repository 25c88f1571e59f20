package io.capstan.core.compat;

import io.capstan.core.Bytes;
import io.capstan.core.access.Grant;
import io.capstan.core.access.Privilege;
import io.capstan.core.access.Role;
import io.capstan.core.access.RoleHistory;
import io.capstan.core.access.Roles;
import io.capstan.core.format.Feature;
import io.capstan.core.wire.ListCodec;
import io.capstan.core.wire.RoleCodec;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// The row with all roles as releases before 0.5 know it: a list of public [Role]s.
public final class ReleasedRoles {
    /// An attribute is stored as a grant on this and its name, with its value as the prefix. Such a
    /// grant allows nothing and cannot be given, so earlier releases can read and keep it.
    private static final String ATTRIBUTE = "sql.attribute.";

    private ReleasedRoles() {}

    /// The row as all nodes can read it. Roles get a history only once fields are allowed.
    public static Bytes toStore(Roles roles, boolean allowsFields) {
        return allowsFields || !roles.history().equals(RoleHistory.NONE)
                ? RoleCodec.encodeAll(roles)
                : encode(roles);
    }

    /// The row with fields, if it was stored without them and the cluster's version now allows
    /// them.
    public static Optional<Bytes> upgraded(Optional<Bytes> row, Predicate<Feature> isAllowed) {
        return row.filter(stored ->
                        !RoleCodec.hasFields(stored) && isAllowed.test(Feature.TAGGED_FIELDS))
                .map(stored -> RoleCodec.encodeAll(decode(stored)));
    }

    /// Leaves the history out.
    public static Bytes encode(Roles roles) {
        WireWriter out = new WireWriter();
        ListCodec.write(
                roles.all().stream().map(role -> withAttributes(role, roles)).toList(),
                RoleCodec.INSTANCE,
                out);
        return out.take();
    }

    private static Role withAttributes(Role role, Roles roles) {
        List<Grant> grants = new ArrayList<>(role.grants());
        roles.attributes(role.name())
                .forEach((name, value) ->
                        grants.add(
                                new Grant(Privilege.CREATE, ATTRIBUTE + name, Bytes.utf8(value))));
        return role.withGrants(grants);
    }

    private static Role withoutAttributes(Role stored, SortedMap<String, String> found) {
        List<Grant> grants = new ArrayList<>();
        for (Grant grant : stored.grants()) {
            if (grant.tables().startsWith(ATTRIBUTE))
                found.put(grant.tables().substring(ATTRIBUTE.length()), grant.prefix().utf8());
            else grants.add(grant);
        }
        return stored.withGrants(grants);
    }

    public static Roles decode(Bytes row) {
        WireReader in = new WireReader(row);
        List<Role> roles = new ArrayList<>();
        SortedMap<String, SortedMap<String, String>> attributes = new TreeMap<>();
        for (Role stored : ListCodec.read(in, RoleCodec.INSTANCE))
            roles.add(
                    withoutAttributes(
                            stored,
                            attributes.computeIfAbsent(stored.name(), name -> new TreeMap<>())));
        in.requireEnd();
        return new Roles(roles, attributes);
    }
}
