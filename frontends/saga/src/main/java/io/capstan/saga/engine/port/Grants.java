package io.capstan.saga.engine.port;

import io.capstan.core.access.Permissions;

/// Says what the owner of a saga may do.
public interface Grants {
    /// As they are now: none if the user cannot log in, all in a cluster without logins.
    Permissions of(String user);
}
