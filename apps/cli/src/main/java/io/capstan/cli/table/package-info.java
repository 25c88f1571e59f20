/// `capstan table`: creates, shows and drops tables.
@NullMarked
package io.capstan.cli.table;

import org.jspecify.annotations.NullMarked;
