/// The commands about jobs, and about the settings by which the cluster starts jobs itself.
@NullMarked
package io.capstan.cli.job;

import org.jspecify.annotations.NullMarked;
