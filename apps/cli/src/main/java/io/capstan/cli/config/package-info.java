/// `capstan config`, and the configuration flags that other commands share.
@NullMarked
package io.capstan.cli.config;

import org.jspecify.annotations.NullMarked;
