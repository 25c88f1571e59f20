/// The definitions of schemas, tables, indexes, constraints, sequences and views, as immutable
/// values, and their stored format. Start with [io.capstan.sql.schema.SqlCatalog].
///
/// Definitions refer to each other by oid and to columns by number, so a rename changes one place.
@NullMarked
package io.capstan.sql.schema;

import org.jspecify.annotations.NullMarked;
