/// Rows as people write and read them (tab-separated lines, CSV, JSON), and the import of many.
@NullMarked
package io.capstan.cli.kv;

import org.jspecify.annotations.NullMarked;
