/// The commands that run Lua scripts.
@NullMarked
package io.capstan.redis.script;

import org.jspecify.annotations.NullMarked;
