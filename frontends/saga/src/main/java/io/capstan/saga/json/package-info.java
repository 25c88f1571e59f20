/// Parses JSON into the values of sagas.
@NullMarked
package io.capstan.saga.json;

import org.jspecify.annotations.NullMarked;
