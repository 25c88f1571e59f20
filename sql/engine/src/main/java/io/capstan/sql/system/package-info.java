/// `pg_catalog` and `information_schema`: the tables and functions through which clients learn the
/// schema. Start with [SystemCatalog] and [SystemFunctions].
///
/// Nothing here is stored. Rows are computed from the catalog that the statement sees, so they
/// follow its transaction. Names, types and fixed oids are those of PostgreSQL 15. A column about a
/// feature that Capstan lacks has the value that PostgreSQL shows when the feature is not in use.
@NullMarked
package io.capstan.sql.system;

import org.jspecify.annotations.NullMarked;
