package io.capstan.sql.session;

import io.capstan.sql.api.Portal;
import io.capstan.sql.parser.Identifiers;
import io.capstan.sql.schema.IndexDefinition;
import io.capstan.sql.schema.SqlCatalog;
import io.capstan.sql.schema.TableDefinition;
import org.jspecify.annotations.Nullable;

/// Runs statements in a session that a node has opened for itself. Users can watch and cancel it
/// like any other.
record NodeStatements(EngineSession session) implements AutoCloseable {
    static final String APPLICATION = "capstan index build";

    /// The first value of the result, if it has a row.
    @Nullable Object run(String sql) {
        Portal portal = session.parse(sql).getFirst().prepareOnce().bind(new Object[0]);
        @Nullable Object[] row = portal.next();
        portal.close();
        session.sync();
        return row == null ? null : row[0];
    }

    static String nameOf(IndexDefinition index, TableDefinition table, SqlCatalog catalog) {
        return Identifiers.quote(catalog.schema(table.schemaOid()).name())
                + "."
                + Identifiers.quote(index.name());
    }

    @Override
    public void close() {
        session.close();
    }
}
