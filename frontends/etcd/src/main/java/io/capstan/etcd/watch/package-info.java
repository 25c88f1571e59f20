/// Watches: a node follows the history once, and passes the changes to its watchers.
@NullMarked
package io.capstan.etcd.watch;

import org.jspecify.annotations.NullMarked;
