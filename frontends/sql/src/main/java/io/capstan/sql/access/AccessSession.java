package io.capstan.sql.access;

import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.TableContext;

/// What [SessionAccess] needs to know of its session.
public interface AccessSession extends TableContext {
    /// As SET SESSION AUTHORIZATION has left it.
    String sessionUser();

    /// As SET ROLE has left it.
    String chosenRole();

    /// The catalog whose privileges and policies apply: today's, even where rows of the past are
    /// read.
    SqlCatalog catalogOfRights();

    CatalogNamespace namesOfRights();

    boolean isRowSecurityOn();

    boolean grantsByName();
}
