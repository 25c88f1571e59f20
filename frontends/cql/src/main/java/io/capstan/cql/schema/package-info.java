/// Keyspaces with their tables, types and indexes, as values that never change, and their stored
/// form.
@NullMarked
package io.capstan.cql.schema;

import org.jspecify.annotations.NullMarked;
