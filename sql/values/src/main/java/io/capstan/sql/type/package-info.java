/// SQL types and their values: names and OIDs, wire formats, order, stored encodings and casts.
///
/// A value is a plain immutable Java object and does not know its type; `null` is SQL's NULL.
/// `Representation` lists the Java class of each type. See `docs/reference/sql-types.md`.
@NullMarked
package io.capstan.sql.type;

import org.jspecify.annotations.NullMarked;
