/// Tests of the rules that judge the health of nodes and clusters.
@NullMarked
package io.capstan.server.health;

import org.jspecify.annotations.NullMarked;
