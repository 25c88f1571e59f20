/// Sends the HTTP requests of sagas, only to the hosts that the node's configuration allows.
@NullMarked
package io.capstan.saga.http;

import org.jspecify.annotations.NullMarked;
