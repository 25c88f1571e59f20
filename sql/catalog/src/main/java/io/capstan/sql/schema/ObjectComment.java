package io.capstan.sql.schema;

/// The text of `COMMENT ON`.
///
/// @param objectOid a schema, relation, index or constraint
/// @param column the number of a column of that relation, or 0 for the object itself
public record ObjectComment(int oid, int objectOid, int column, String text)
        implements CatalogEntry {}
