/// The shard programs that write and read the rows of a table. Any change of their behaviour needs
/// a cluster version.
@NullMarked
package io.capstan.dynamo.program;

import org.jspecify.annotations.NullMarked;
