/// Checks the statements that read and write rows against the schema, and runs them on the store.
@NullMarked
package io.capstan.cql.statement;

import org.jspecify.annotations.NullMarked;
