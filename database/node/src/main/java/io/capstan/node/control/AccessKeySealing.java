package io.capstan.node.control;

import io.capstan.core.access.RoleChange;
import io.capstan.core.access.Roles;
import io.capstan.core.secret.AccessKey;
import io.capstan.core.secret.SecretKeys;
import io.capstan.core.secret.StoredSecret;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;

/// Encrypts access keys within a change of roles, before that reaches a log. The change is
/// conditional on all roles, so it cannot bring a revoked key back.
///
/// @param includesOld also the keys that the change does not touch
public record AccessKeySealing(SecretKeys keys, boolean includesOld) {
    public static final AccessKeySealing NONE = new AccessKeySealing(SecretKeys.NONE, false);

    /// Throws [io.capstan.core.secret.SecretUnavailable] if a key is added while one cannot be
    /// opened or sealed. The node then has a wrong key file or none, and must not store secrets.
    List<RoleChange> changes(Roles before, Roles after) {
        SortedMap<String, AccessKey> old = AccessKey.in(before);
        Collection<AccessKey> all = AccessKey.in(after).values();
        List<AccessKey> added = all.stream().filter(key -> !key.equals(old.get(key.id()))).toList();
        if (!added.isEmpty())
            all.forEach(
                    key -> keys.seal(key.secretName(), keys.open(key.secretName(), key.stored())));
        List<RoleChange> changes = new ArrayList<>();
        for (AccessKey key : includesOld ? all : added)
            sealed(key, added.contains(key))
                    .ifPresent(sealed ->
                            changes.add(new AccessKey(key.id(), key.user(), sealed).creation()));
        return changes;
    }

    /// A new key arrives in clear text, but was never stored so.
    private Optional<StoredSecret> sealed(AccessKey key, boolean isNew) {
        return isNew && !key.stored().isSealed() && !keys.isEmpty()
                ? Optional.of(keys.seal(key.secretName(), key.stored().content()))
                : keys.resealed(key.secretName(), key.stored());
    }
}
