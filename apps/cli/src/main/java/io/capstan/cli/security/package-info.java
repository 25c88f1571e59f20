/// The commands that secure a cluster.
@NullMarked
package io.capstan.cli.security;

import org.jspecify.annotations.NullMarked;
