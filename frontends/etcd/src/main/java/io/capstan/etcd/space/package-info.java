/// Keeps the keyspace's history within bounds: automatic compaction and the quota.
@NullMarked
package io.capstan.etcd.space;

import org.jspecify.annotations.NullMarked;
