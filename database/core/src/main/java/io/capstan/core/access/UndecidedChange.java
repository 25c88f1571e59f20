package io.capstan.core.access;

import io.capstan.core.Bytes;
import io.capstan.core.time.HybridTime;
import java.util.Base64;
import java.util.Optional;

/// Changes of roles whose SQL transaction has not committed yet.
///
/// The cases of the public [RoleChange] are fixed. So SQL asks its own node for such a record with
/// [#creation], and removes it by dropping its name.
///
/// @param undo how to take them back, encoded by SQL
/// @param since when they were made; zero until [RoleTimes#stamped]
public record UndecidedChange(Bytes undo, HybridTime since) {
    private static final String ATTRIBUTE = "undecided change";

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
