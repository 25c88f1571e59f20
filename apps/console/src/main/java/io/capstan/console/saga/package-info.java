/// The page of sagas and their timelines.
@NullMarked
package io.capstan.console.saga;

import org.jspecify.annotations.NullMarked;
