/// Clients of etcd's API in the simulator, and the laws of revisions, watches, leases and locks.
@NullMarked
package io.capstan.gatewaysim.etcd;

import org.jspecify.annotations.NullMarked;
