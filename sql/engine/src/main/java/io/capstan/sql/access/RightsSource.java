package io.capstan.sql.access;

import io.capstan.sql.relation.Relation;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.transaction.Database;
import io.capstan.sql.table.transaction.SqlTransaction;
import org.jspecify.annotations.Nullable;

/// Where [SessionAccess] finds the privileges that apply to the running statement.
public interface RightsSource {
    Database database();

    SqlTransaction transaction();

    CatalogNamespace names();

    /// The catalog whose privileges and policies apply: today's, even where rows of the past are
    /// read.
    SqlCatalog catalogOfRights();

    CatalogNamespace namesOfRights();

    /// A catalog that was committed after the snapshot which the transaction keeps, if there is
    /// one.
    @Nullable SqlCatalog laterCatalog();

    /// The [#laterCatalog] or else that [of rights][#catalogOfRights]. It needs no transaction.
    SqlCatalog newestKnownCatalog();

    /// Null if the session reads the present rows of the relation.
    @Nullable PastAccess pastOf(Relation relation);
}
