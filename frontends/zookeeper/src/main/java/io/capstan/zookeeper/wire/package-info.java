/// ZooKeeper's frames, opcodes and records.
@NullMarked
package io.capstan.zookeeper.wire;

import org.jspecify.annotations.NullMarked;
