/// The contract between host and actors: an actor receives inputs and acts only through its outbox.
@NullMarked
package io.capstan.kernel.actor;

import org.jspecify.annotations.NullMarked;
