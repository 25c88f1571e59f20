/// The limits on retries and on waiting that clients and nodes share.
@NullMarked
package io.capstan.core.overload;

import org.jspecify.annotations.NullMarked;
