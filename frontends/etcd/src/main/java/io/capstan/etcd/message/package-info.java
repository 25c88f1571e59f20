/// The messages of etcd's v3 API as records, and their two encodings: protobuf and JSON.
@NullMarked
package io.capstan.etcd.message;

import org.jspecify.annotations.NullMarked;
