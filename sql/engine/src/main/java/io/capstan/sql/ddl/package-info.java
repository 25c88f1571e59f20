/// Runs the statements that change the schema. Start with [io.capstan.sql.ddl.DdlStatements].
///
/// A statement only edits definitions in the transaction's catalog. `StorageUpdate` then compares
/// the catalogs before and after, and builds the indexes and checks the rows that the edit
/// requires.
@NullMarked
package io.capstan.sql.ddl;

import org.jspecify.annotations.NullMarked;
