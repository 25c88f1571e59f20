/// `capstan doctor`: checks whether a machine is suitable for a node.
@NullMarked
package io.capstan.cli.doctor;

import org.jspecify.annotations.NullMarked;
