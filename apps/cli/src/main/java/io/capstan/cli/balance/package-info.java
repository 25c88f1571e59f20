/// `capstan balance`.
@NullMarked
package io.capstan.cli.balance;

import org.jspecify.annotations.NullMarked;
