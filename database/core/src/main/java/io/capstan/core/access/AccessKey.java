package io.capstan.core.access;

import io.capstan.core.Internal;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/// A secret with which a user signs requests, as AWS's clients do. A signature can be checked only
/// with the secret itself, so that is stored, as one of the user's [attributes][Roles#attributes].
@Internal
public record AccessKey(String id, String user, String secret) {
    private static final String ATTRIBUTE = "access key ";

    /// All keys by their ids.
    public static SortedMap<String, AccessKey> in(Roles roles) {
        SortedMap<String, AccessKey> keys = new TreeMap<>();
        for (Role role : roles.all())
            roles.attributes(role.name())
                    .forEach((name, secret) -> {
                        if (!name.startsWith(ATTRIBUTE)) return;
                        String id = name.substring(ATTRIBUTE.length());
                        keys.put(id, new AccessKey(id, role.name(), secret));
                    });
        return keys;
    }

    public static boolean isChangedBy(RoleChange change) {
        return change instanceof RoleChange.SetAttribute set && set.name().startsWith(ATTRIBUTE);
    }

    public RoleChange creation() {
        return new RoleChange.SetAttribute(user, ATTRIBUTE + id, Optional.of(secret));
    }

    public RoleChange revocation() {
        return new RoleChange.SetAttribute(user, ATTRIBUTE + id, Optional.empty());
    }

    /// The secret stays out of logs.
    @Override
    public String toString() {
        return id + " of " + user;
    }
}
