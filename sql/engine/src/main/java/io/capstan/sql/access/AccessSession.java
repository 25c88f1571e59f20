package io.capstan.sql.access;

import java.util.function.Supplier;

/// The settings of a session that decide as whom it acts, and by which rules.
public interface AccessSession {
    /// As SET SESSION AUTHORIZATION has left it.
    String sessionUser();

    /// As SET ROLE has left it.
    String chosenRole();

    boolean isRowSecurityOn();

    boolean grantsByName();

    /// Undoes the changes that the work makes to settings.
    <T> T keepingSettings(Supplier<T> work);
}
