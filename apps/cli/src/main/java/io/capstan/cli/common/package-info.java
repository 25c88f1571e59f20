/// What the commands share: output, exit codes, and options that name a cluster, a table or a
/// consistency level.
@NullMarked
package io.capstan.cli.common;

import org.jspecify.annotations.NullMarked;
