/// etcd's v3 API on one Raft shard.
@NullMarked
package io.capstan.etcd;

import org.jspecify.annotations.NullMarked;
