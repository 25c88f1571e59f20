/// Checks the statements that change the schema, and computes the keyspace that each leaves behind.
/// `DESCRIBE` turns the schema back into such statements.
@NullMarked
package io.capstan.cql.ddl;

import org.jspecify.annotations.NullMarked;
