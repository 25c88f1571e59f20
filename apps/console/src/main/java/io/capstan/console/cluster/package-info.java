/// Collects the state of all nodes while somebody watches, for the overview and the cluster page.
@NullMarked
package io.capstan.console.cluster;

import org.jspecify.annotations.NullMarked;
