/// The commands about rate limits.
@NullMarked
package io.capstan.cli.overload;

import org.jspecify.annotations.NullMarked;
