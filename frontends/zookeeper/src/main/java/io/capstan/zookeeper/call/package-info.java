/// The arguments and outputs of the tree's programs. Logs store them, so their bytes never change.
@NullMarked
package io.capstan.zookeeper.call;

import org.jspecify.annotations.NullMarked;
