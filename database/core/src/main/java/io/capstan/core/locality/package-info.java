/// The regions and zones of nodes, and what tables ask of them. They decide where replicas and
/// leaders go and which replica is asked first, never what is true.
@NullMarked
package io.capstan.core.locality;

import org.jspecify.annotations.NullMarked;
