/// Small clients of SQL, CQL, DynamoDB, etcd, Redis and ZooKeeper. They never retry after a
/// failure, so each outcome is that of one request.
@NullMarked
package io.capstan.verify.live.wire;

import org.jspecify.annotations.NullMarked;
