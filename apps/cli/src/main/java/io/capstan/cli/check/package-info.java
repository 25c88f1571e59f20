/// `capstan check`: checks recorded histories against consistency models.
@NullMarked
package io.capstan.cli.check;

import org.jspecify.annotations.NullMarked;
