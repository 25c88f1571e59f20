/// Failure detection: which nodes of the cluster are alive, suspected or dead.
@NullMarked
package io.capstan.membership;

import org.jspecify.annotations.NullMarked;
