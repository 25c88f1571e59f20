/// How a gateway reaches the cluster: requests with callbacks, the catalog, timers and clocks.
@NullMarked
package io.capstan.serving.cluster;

import org.jspecify.annotations.NullMarked;
