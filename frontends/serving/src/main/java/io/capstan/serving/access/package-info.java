/// Who a gateway's client is, and what it may do.
@NullMarked
package io.capstan.serving.access;

import org.jspecify.annotations.NullMarked;
