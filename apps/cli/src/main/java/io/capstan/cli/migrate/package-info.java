/// `capstan migrate`: moves the data of another database here.
@NullMarked
package io.capstan.cli.migrate;

import org.jspecify.annotations.NullMarked;
