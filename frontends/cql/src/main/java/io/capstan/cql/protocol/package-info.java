/// The frames and messages of Cassandra's native protocol, version 4.
@NullMarked
package io.capstan.cql.protocol;

import org.jspecify.annotations.NullMarked;
