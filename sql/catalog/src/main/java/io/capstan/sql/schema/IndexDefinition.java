package io.capstan.sql.schema;

import io.capstan.sql.store.KeyBuckets;
import io.capstan.sql.type.Collation;
import io.capstan.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// An index, and the PRIMARY KEY or UNIQUE constraint of the same name if it has one.
///
/// @param constraintOid the oid of that constraint, or 0
/// @param storageId the prefix of its keys; 0 for a primary key, whose entries are the table's rows
/// @param predicate the condition of a partial index
/// @param nullsDistinct whether a unique index accepts equal keys that contain NULL
/// @param buckets the number of its [KeyBuckets]
/// @param tiesColumns whether an available table writes its columns together, so that its entries
///   can have them all
public record IndexDefinition(
        int oid,
        String name,
        Kind kind,
        int constraintOid,
        int storageId,
        List<Part> parts,
        @Nullable StoredExpression predicate,
        boolean nullsDistinct,
        State state,
        int buckets,
        boolean tiesColumns) {

    /// Only statements with CONCURRENTLY make an index that is not valid. The order is stored.
    public enum State {
        VALID,
        /// Writers maintain it, but it may lack entries and have stale ones. Nobody else reads it.
        READY,
        /// The same, just after REINDEX has given it the old storage of another index.
        REPLACED,
        /// Nobody uses it any more.
        DEAD,
        /// Of an available table: valid, but no query reads it until all earlier rows have their
        /// entries.
        FILLING
    }

    /// Why the index exists. The last two kinds serve foreign keys, and SQL does not show them.
    public enum Kind {
        PRIMARY_KEY,
        UNIQUE_CONSTRAINT,
        UNIQUE,
        PLAIN,
        /// This kind and the next three are stored like `PLAIN`, and checked after the writes.
        DEFERRABLE_PRIMARY_KEY,
        DEFERRABLE_UNIQUE,
        EXCLUSION,
        DEFERRABLE_EXCLUSION,
        /// Finds the rows that refer to a key.
        REFERENCING,
        /// Repeats a primary key, so that the key can be locked while its row is updated.
        REFERENCED
    }

    /// One column or expression of the key.
    ///
    /// @param column the column's number, or 0 if `expression` is given
    public record Part(
            int column,
            @Nullable StoredExpression expression,
            boolean descending,
            boolean nullsFirst,
            OperatorClass operatorClass) {
        public Part(
                int column,
                @Nullable StoredExpression expression,
                boolean descending,
                boolean nullsFirst) {
            this(column, expression, descending, nullsFirst, OperatorClass.ORDERED);
        }

        public Part with(OperatorClass newClass) {
            return new Part(column, expression, descending, nullsFirst, newClass);
        }

        public Part withKey(int newColumn, @Nullable StoredExpression newExpression) {
            return new Part(newColumn, newExpression, descending, nullsFirst, operatorClass);
        }

        /// The type in whose order the part keeps values of this one. The classes for patterns
        /// ignore the locale of the database. They follow any other collation, as in the keys of
        /// release 0.3.
        public SqlType keyType(SqlType type) {
            Collation collation = type.collation();
            return collation != null
                            && collation.isDefault()
                            && !collation.isByCodePoints()
                            && operatorClass.servesPatterns()
                            && (type.is(SqlType.TEXT) || type.is(SqlType.VARCHAR))
                    ? type.withCollation(null)
                    : type;
        }

        public static Part ascending(int column) {
            return new Part(column, null, false, false);
        }
    }

    public IndexDefinition {
        parts = List.copyOf(parts);
    }

    public IndexDefinition(
            int oid,
            String name,
            Kind kind,
            int constraintOid,
            int storageId,
            List<Part> parts,
            @Nullable StoredExpression predicate,
            boolean nullsDistinct) {
        this(
                oid,
                name,
                kind,
                constraintOid,
                storageId,
                parts,
                predicate,
                nullsDistinct,
                State.VALID,
                KeyBuckets.NONE,
                false);
    }

    /// Whether it has the entries of its table's rows, or gets them by itself.
    public boolean isValid() {
        return state == State.VALID || state == State.FILLING;
    }

    public boolean isMaintained() {
        return state != State.DEAD;
    }

    public boolean isPrimary() {
        return kind == Kind.PRIMARY_KEY;
    }

    /// Whether it cannot hold two entries with the same values, even for a moment.
    public boolean isUnique() {
        return kind != Kind.PLAIN && kind != Kind.REFERENCING && !isCheckedLater();
    }

    public boolean isDeclaredPrimary() {
        return isPrimary() || kind == Kind.DEFERRABLE_PRIMARY_KEY;
    }

    public boolean isDeclaredUnique() {
        return isUnique() || (isDeferrable() && !isExclusion());
    }

    public boolean isDeferrable() {
        return kind == Kind.DEFERRABLE_PRIMARY_KEY
                || kind == Kind.DEFERRABLE_UNIQUE
                || kind == Kind.DEFERRABLE_EXCLUSION;
    }

    public boolean isExclusion() {
        return kind == Kind.EXCLUSION || kind == Kind.DEFERRABLE_EXCLUSION;
    }

    /// Whether its constraint is checked at the end of the statement, or at the commit.
    public boolean isCheckedLater() {
        return isDeferrable() || isExclusion();
    }

    public boolean isConstraint() {
        return kind == Kind.PRIMARY_KEY || kind == Kind.UNIQUE_CONSTRAINT || isCheckedLater();
    }

    /// The same index with another identity, for another table or as another kind.
    public IndexDefinition copy(
            int newOid,
            String newName,
            Kind newKind,
            int newConstraintOid,
            int newStorageId,
            List<Part> newParts,
            @Nullable StoredExpression newPredicate) {
        return new IndexDefinition(
                newOid,
                newName,
                newKind,
                newConstraintOid,
                newStorageId,
                newParts,
                newPredicate,
                nullsDistinct,
                State.VALID,
                buckets,
                tiesColumns);
    }

    public boolean isHidden() {
        return kind == Kind.REFERENCING || kind == Kind.REFERENCED;
    }

    public IndexMethod method() {
        return parts.getFirst().operatorClass().method();
    }

    /// Whether the key consists of columns, and every row has one entry.
    public boolean isSimple() {
        return predicate == null && !columns().contains(0) && !method().isInverted();
    }

    /// The column of each part; 0 for an expression.
    public List<Integer> columns() {
        return parts.stream().map(Part::column).toList();
    }

    /// Whether the key or the predicate depends on the column.
    public boolean uses(int column) {
        return names(column) || readsWholeRow();
    }

    public boolean readsWholeRow() {
        for (Part part : parts)
            if (part.expression() != null && part.expression().hasWholeRow()) return true;
        return predicate != null && predicate.hasWholeRow();
    }

    /// Whether the index cannot exist without the column.
    public boolean names(int column) {
        for (Part part : parts) {
            StoredExpression expression = part.expression();
            if (expression == null
                    ? part.column() == column
                    : expression.columns().contains(column)) return true;
        }
        return predicate != null && predicate.columns().contains(column);
    }

    public IndexDefinition withName(String newName) {
        return new IndexDefinition(
                oid,
                newName,
                kind,
                constraintOid,
                storageId,
                parts,
                predicate,
                nullsDistinct,
                state,
                buckets,
                tiesColumns);
    }

    public IndexDefinition with(State newState) {
        return new IndexDefinition(
                oid,
                name,
                kind,
                constraintOid,
                storageId,
                parts,
                predicate,
                nullsDistinct,
                newState,
                buckets,
                tiesColumns);
    }

    /// Whoever gives an index other storage completes that, so the result is valid.
    public IndexDefinition withStorageId(int id) {
        return new IndexDefinition(
                oid,
                name,
                kind,
                constraintOid,
                id,
                parts,
                predicate,
                nullsDistinct,
                State.VALID,
                buckets,
                tiesColumns);
    }

    /// Its keys change, so it needs empty storage.
    public IndexDefinition withBuckets(int number) {
        return new IndexDefinition(
                oid,
                name,
                kind,
                constraintOid,
                storageId,
                parts,
                predicate,
                nullsDistinct,
                state,
                number,
                tiesColumns);
    }

    /// Its entries change, so it needs empty storage.
    public IndexDefinition tyingColumns(boolean ties) {
        return new IndexDefinition(
                oid,
                name,
                kind,
                constraintOid,
                storageId,
                parts,
                predicate,
                nullsDistinct,
                state,
                buckets,
                ties);
    }

    public boolean isSpread() {
        return buckets != KeyBuckets.NONE;
    }

    /// This index with `change` applied to its key expressions and its predicate.
    public IndexDefinition mapExpressions(UnaryOperator<StoredExpression> change) {
        List<Part> changed = new ArrayList<>();
        for (Part part : parts) {
            StoredExpression old = part.expression();
            changed.add(old == null ? part : part.withKey(0, change.apply(old)));
        }
        StoredExpression condition = predicate == null ? null : change.apply(predicate);
        return new IndexDefinition(
                oid,
                name,
                kind,
                constraintOid,
                storageId,
                changed,
                condition,
                nullsDistinct,
                state,
                buckets,
                tiesColumns);
    }

    /// Those of its parts, and its predicate.
    public List<StoredExpression> expressions() {
        return Stream.concat(
                        parts.stream().flatMap(part -> Stream.ofNullable(part.expression())),
                        Stream.ofNullable(predicate))
                .toList();
    }
}
