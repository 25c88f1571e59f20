/// Runs one attempt of a step: a key-value transaction, SQL, or an HTTP request.
@NullMarked
package io.capstan.saga.engine.step;

import org.jspecify.annotations.NullMarked;
