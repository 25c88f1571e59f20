/// The rows of the system table: tables, shards, nodes and jobs. The system group writes them;
/// nodes and clients read them.
@NullMarked
package io.capstan.core.catalog;

import org.jspecify.annotations.NullMarked;
