/// `capstan start` and `capstan demo`: run nodes in this process until a signal stops them.
@NullMarked
package io.capstan.cli.start;

import org.jspecify.annotations.NullMarked;
