/// `capstan feed`.
@NullMarked
package io.capstan.cli.feed;

import org.jspecify.annotations.NullMarked;
