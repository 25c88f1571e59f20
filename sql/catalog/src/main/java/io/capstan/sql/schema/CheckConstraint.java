package io.capstan.sql.schema;

/// A CHECK constraint.
///
/// @param validated false after `NOT VALID`: older rows may violate it
public record CheckConstraint(int oid, String name, StoredExpression condition, boolean validated) {
    public CheckConstraint withName(String newName) {
        return new CheckConstraint(oid, newName, condition, validated);
    }

    public CheckConstraint withCondition(StoredExpression newCondition) {
        return new CheckConstraint(oid, name, newCondition, validated);
    }

    public CheckConstraint asValidated() {
        return new CheckConstraint(oid, name, condition, true);
    }
}
