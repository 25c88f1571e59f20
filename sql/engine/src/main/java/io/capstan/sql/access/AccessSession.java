package io.capstan.sql.access;

import io.capstan.sql.relation.Relation;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.table.CatalogNamespace;
import io.capstan.sql.table.TableContext;
import io.capstan.sql.table.transaction.Database;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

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

    Database database();

    boolean isRowSecurityOn();

    boolean grantsByName();

    /// A catalog that was committed after the snapshot which the transaction keeps, if there is
    /// one.
    @Nullable SqlCatalog laterCatalog();

    /// Undoes the changes that the work makes to settings.
    <T> T keepingSettings(Supplier<T> work);

    /// Null if the session reads the present rows of the relation.
    @Nullable PastAccess pastOf(Relation relation);

    /// The [#laterCatalog] or else that [of rights][#catalogOfRights]. It needs no transaction.
    SqlCatalog newestKnownCatalog();
}
