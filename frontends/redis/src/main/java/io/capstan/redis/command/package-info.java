/// What a command is: its name, arguments and keys, and the table in which it is found.
@NullMarked
package io.capstan.redis.command;

import org.jspecify.annotations.NullMarked;
