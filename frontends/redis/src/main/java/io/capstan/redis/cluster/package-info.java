/// How the sessions of a node reach a database: batches of commands, its events, and the clients
/// that wait for its keys.
@NullMarked
package io.capstan.redis.cluster;

import org.jspecify.annotations.NullMarked;
