/// `capstan saga`: runs the saga of a file, and shows and controls sagas.
@NullMarked
package io.capstan.cli.saga;

import org.jspecify.annotations.NullMarked;
