/// The keyspaces `system`, `system_schema` and `system_virtual_schema`, from which drivers learn
/// the nodes and the schema, and `DESCRIBE`. Their rows are computed for each query.
@NullMarked
package io.capstan.cql.system;

import org.jspecify.annotations.NullMarked;
