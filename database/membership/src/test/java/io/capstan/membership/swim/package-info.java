@NullMarked
package io.capstan.membership.swim;

import org.jspecify.annotations.NullMarked;
