/// The page that draws each table's shards with their sizes, loads and jobs.
@NullMarked
package io.capstan.console.keyspace;

import org.jspecify.annotations.NullMarked;
