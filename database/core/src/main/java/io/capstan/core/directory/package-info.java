/// The directories of tables with `partitioning=directory`, as the catalog has them. They decide
/// where shards begin and where their replicas go; requests are routed by the shards' bounds alone.
@NullMarked
package io.capstan.core.directory;

import org.jspecify.annotations.NullMarked;
