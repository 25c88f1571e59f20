package io.capstan.sql.syntax;

/// The statements that only materialized views have.
public sealed interface MaterializedViewDdl extends Ddl.Open {
    /// CREATE MATERIALIZED VIEW.
    record Create(Ddl.CreateTableAs table, String queryText) implements MaterializedViewDdl {
        @Override
        public String command() {
            return "CREATE MATERIALIZED VIEW";
        }
    }

    /// REFRESH MATERIALIZED VIEW.
    record Refresh(QualifiedName name, boolean concurrently, boolean withData)
            implements MaterializedViewDdl {
        @Override
        public String command() {
            return "REFRESH MATERIALIZED VIEW";
        }
    }
}
