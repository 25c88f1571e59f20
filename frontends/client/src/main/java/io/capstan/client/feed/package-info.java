/// Sends the polls of a change feed through a client, without threads of its own.
@NullMarked
package io.capstan.client.feed;

import org.jspecify.annotations.NullMarked;
