/// Compiles source text, in one pass, to the instructions of a stack machine.
@NullMarked
package io.capstan.lua.compiler;

import org.jspecify.annotations.NullMarked;
