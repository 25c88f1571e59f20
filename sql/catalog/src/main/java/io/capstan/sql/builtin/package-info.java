/// Assembles the built-in functions, and defines those that apply to all types.
@NullMarked
package io.capstan.sql.builtin;

import org.jspecify.annotations.NullMarked;
