/// Hosts for nodes on one Linux machine: each has its own network stack and file system.
///
/// Everything lives in namespaces without a name, which only processes hold, and those processes
/// die with this one. So the kernel removes it all, even after `kill -9`.
@NullMarked
package io.capstan.verify.live.host;

import org.jspecify.annotations.NullMarked;
