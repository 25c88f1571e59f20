/// Where a database's rows and the engine's own lie among the keys of the store. Backups and feeds
/// need no more of SQL than this and the definitions. See sql/design/sql-storage.md.
@NullMarked
package io.capstan.sql.layout;

import org.jspecify.annotations.NullMarked;
