@NullMarked
package io.capstan.membership.phi;

import org.jspecify.annotations.NullMarked;
