/// The pure core of a near cache: rows in the client, which a feed invalidates.
@NullMarked
package io.capstan.client.cache;

import org.jspecify.annotations.NullMarked;
