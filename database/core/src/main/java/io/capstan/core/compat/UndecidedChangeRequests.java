package io.capstan.core.compat;

import io.capstan.core.Bytes;
import io.capstan.core.access.RoleChange;
import io.capstan.core.access.UndecidedChange;
import io.capstan.core.time.HybridTime;
import java.util.Base64;
import java.util.Optional;

/// The cases of the public [RoleChange] are fixed. So SQL asks its own node for an
/// [UndecidedChange] by setting an attribute of a role that does not exist, and removes it by
/// dropping that name.
public final class UndecidedChangeRequests {
    private static final String ATTRIBUTE = "undecided change";

    private UndecidedChangeRequests() {}

    public static RoleChange creation(String name, Bytes undo) {
        return new RoleChange.SetAttribute(
                name, ATTRIBUTE, Optional.of(Base64.getEncoder().encodeToString(undo.toArray())));
    }

    /// Empty unless the change is a valid [#creation].
    public static Optional<UndecidedChange> createdBy(RoleChange change) {
        if (!(change instanceof RoleChange.SetAttribute set) || !set.name().equals(ATTRIBUTE))
            return Optional.empty();
        try {
            return set.value()
                    .map(text ->
                            new UndecidedChange(
                                    Bytes.wrap(Base64.getDecoder().decode(text)), HybridTime.ZERO));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
