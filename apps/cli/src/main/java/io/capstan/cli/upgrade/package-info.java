/// `capstan upgrade` and `capstan cluster version`, which show and raise the cluster's version.
@NullMarked
package io.capstan.cli.upgrade;

import org.jspecify.annotations.NullMarked;
