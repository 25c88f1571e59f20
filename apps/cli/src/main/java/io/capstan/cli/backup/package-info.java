/// `capstan backup` and `capstan table restore`.
@NullMarked
package io.capstan.cli.backup;

import org.jspecify.annotations.NullMarked;
