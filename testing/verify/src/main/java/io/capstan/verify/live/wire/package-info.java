/// Small clients of SQL, CQL, DynamoDB, etcd and Redis. They never retry, so each outcome is that
/// of one request.
@NullMarked
package io.capstan.verify.live.wire;

import org.jspecify.annotations.NullMarked;
