/// Tests of the limits on requests.
@NullMarked
package io.capstan.core.request;

import org.jspecify.annotations.NullMarked;
