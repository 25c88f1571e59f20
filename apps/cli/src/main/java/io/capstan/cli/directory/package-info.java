/// The commands about the partitions of directory tables.
@NullMarked
package io.capstan.cli.directory;

import org.jspecify.annotations.NullMarked;
