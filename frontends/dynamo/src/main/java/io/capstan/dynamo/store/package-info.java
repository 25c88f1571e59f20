/// Tables, items and transactions on a cluster: which requests the gateway sends, and what it
/// finishes in the background.
@NullMarked
package io.capstan.dynamo.store;

import org.jspecify.annotations.NullMarked;
