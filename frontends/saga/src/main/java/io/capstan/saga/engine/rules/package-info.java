/// Decides what a saga does next, without I/O. Start with [io.capstan.saga.engine.rules.Progress].
@NullMarked
package io.capstan.saga.engine.rules;

import org.jspecify.annotations.NullMarked;
