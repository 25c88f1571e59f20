/// An interpreter of Lua 5.1 whose runs give the same result, at the same cost, in every JVM. `Lua`
/// compiles scripts and starts runs.
@NullMarked
package io.capstan.lua;

import org.jspecify.annotations.NullMarked;
