package io.capstan.sql.search;

import io.capstan.sql.schema.SqlCatalog;
import java.util.Optional;

/// What text search needs from a session. Built-in configurations need none of it.
public interface SearchSession {
    SqlCatalog catalog();

    Optional<String> setting(String name);

    /// For the rest of the session.
    void changeSetting(String name, String value);
}
