/// A client's call over gRPC or JSON, and the requests to the keyspace that answer it.
@NullMarked
package io.capstan.etcd.call;

import org.jspecify.annotations.NullMarked;
