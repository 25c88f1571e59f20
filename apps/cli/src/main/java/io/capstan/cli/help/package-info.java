/// `capstan help` and `capstan completion`, which examine all other commands.
@NullMarked
package io.capstan.cli.help;

import org.jspecify.annotations.NullMarked;
