/// The standard libraries of Lua 5.1, without those that reach the host, and `bit`.
@NullMarked
package io.capstan.lua.library;

import org.jspecify.annotations.NullMarked;
