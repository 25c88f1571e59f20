/// The functions and operators that a database has only with an extension.
@NullMarked
package io.capstan.sql.function.extension;

import org.jspecify.annotations.NullMarked;
