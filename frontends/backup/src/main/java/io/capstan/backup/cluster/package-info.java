/// Reads and writes whole tables and the catalogs of SQL databases through the client.
@NullMarked
package io.capstan.backup.cluster;

import org.jspecify.annotations.NullMarked;
