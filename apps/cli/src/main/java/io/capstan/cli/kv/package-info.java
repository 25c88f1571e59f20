/// `capstan kv`: reads and writes rows. The logic of import and export is in `io.capstan.transfer`.
@NullMarked
package io.capstan.cli.kv;

import org.jspecify.annotations.NullMarked;
