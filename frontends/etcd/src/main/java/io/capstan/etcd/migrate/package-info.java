/// Copies a running etcd into the keyspace, as a client of both.
@NullMarked
package io.capstan.etcd.migrate;

import org.jspecify.annotations.NullMarked;
