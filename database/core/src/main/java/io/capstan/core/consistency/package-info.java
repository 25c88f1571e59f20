/// Consistency levels of requests, and the tokens that remember what a session has seen.
@NullMarked
package io.capstan.core.consistency;

import org.jspecify.annotations.NullMarked;
