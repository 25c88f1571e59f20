/// Tagged fields, with which a message or a row can grow.
@NullMarked
package io.capstan.core.field;

import org.jspecify.annotations.NullMarked;
