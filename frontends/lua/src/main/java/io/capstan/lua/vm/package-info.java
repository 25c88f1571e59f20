/// Runs compiled functions. Calls between Lua functions use no Java stack.
@NullMarked
package io.capstan.lua.vm;

import org.jspecify.annotations.NullMarked;
