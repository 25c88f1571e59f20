/// The regions and zones of nodes, and what tables ask of them. They decide where replicas and
/// leaders go and which replica is asked first. Only with `local_majority` do they decide which
/// replicas count.
@NullMarked
package io.capstan.core.locality;

import org.jspecify.annotations.NullMarked;
