/// `capstan recover`.
@NullMarked
package io.capstan.cli.recover;

import org.jspecify.annotations.NullMarked;
