/// `capstan trace`: shows the path of one request through all replicas.
@NullMarked
package io.capstan.cli.trace;

import org.jspecify.annotations.NullMarked;
