/// Functions of text and bytes.
@NullMarked
package io.capstan.sql.function.text;

import org.jspecify.annotations.NullMarked;
