/// The keys, revisions and leases of etcd's API, as one shard program; start with
/// [io.capstan.etcd.keyspace.KeyspaceProgram].
@NullMarked
package io.capstan.etcd.keyspace;

import org.jspecify.annotations.NullMarked;
