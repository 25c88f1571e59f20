/// `capstan sim`: runs simulated clusters and checks what their clients observed.
@NullMarked
package io.capstan.cli.sim;

import org.jspecify.annotations.NullMarked;
