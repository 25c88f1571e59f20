/// One client's connection: its login, its session, and the order of its calls.
@NullMarked
package io.capstan.zookeeper.session;

import org.jspecify.annotations.NullMarked;
