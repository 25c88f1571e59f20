package io.capstan.sql.syntax;

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// What CREATE TABLE says besides its columns, constraints and options.
///
/// @param parents those of INHERITS, or the one of PARTITION OF
/// @param bound present exactly with PARTITION OF
public record TableClauses(
        List<Like> likes,
        List<QualifiedName> parents,
        @Nullable Bound bound,
        @Nullable PartitionBy partitionBy,
        @Nullable OnCommit onCommit,
        @Nullable QualifiedName ofType) {

    /// `LIKE source INCLUDING ...`, which stands after `columnsBefore` column definitions.
    public record Like(QualifiedName source, Set<Including> including, int columnsBefore) {}

    /// What LIKE copies besides names, types and NOT NULL.
    public enum Including {
        COMMENTS,
        COMPRESSION,
        CONSTRAINTS,
        DEFAULTS,
        GENERATED,
        IDENTITY,
        INDEXES,
        STATISTICS,
        STORAGE
    }

    /// What a commit does to a temporary table.
    public enum OnCommit {
        PRESERVE_ROWS,
        DELETE_ROWS,
        DROP
    }

    /// `PARTITION BY strategy (keys)`.
    public record PartitionBy(String strategy, List<IndexElement> keys) {}

    /// `FOR VALUES ...` or DEFAULT.
    public sealed interface Bound {
        int position();

        /// `IN (values)`.
        record In(List<Expr> values, int position) implements Bound {}

        /// `FROM (from) TO (to)`. MINVALUE and MAXVALUE look like columns.
        record Range(List<Expr> from, List<Expr> to, int position) implements Bound {}

        /// `WITH (MODULUS modulus, REMAINDER remainder)`.
        record Hash(int modulus, int remainder, int position) implements Bound {}

        /// DEFAULT.
        record Default(int position) implements Bound {}
    }
}
