package io.capstan.core.request;

import io.capstan.core.Bytes;
import java.util.Locale;

/// A change of one key.
///
/// `context`: in tables that keep concurrent values, what the writer has read of the row, as
/// returned in [Row]. The mutation replaces exactly that. If it is empty, the mutation replaces
/// nothing; in a table with one value per row it replaces that value.
public sealed interface Mutation {
    Bytes key();

    Bytes context();

    /// Whether this is a put with an expiry of its own.
    default boolean expires() {
        return this instanceof Put put && !(put.expiry() instanceof Expiry.None);
    }

    record Put(Bytes key, Bytes value, Bytes context, Expiry expiry) implements Mutation {
        public Put(Bytes key, Bytes value, Bytes context) {
            this(key, value, context, Expiry.NONE);
        }

        public Put(Bytes key, Bytes value) {
            this(key, value, Bytes.EMPTY);
        }

        /// Leaves out what is not set, as in the golden files of earlier releases.
        @Override
        public String toString() {
            return String.format(
                            Locale.ROOT, "Put[key=%s, value=%s, context=%s", key, value, context)
                    + (expires() ? ", expiry=" + expiry : "")
                    + "]";
        }
    }

    /// Deletes the key. Deleting an absent key is not an error.
    record Delete(Bytes key, Bytes context) implements Mutation {
        public Delete(Bytes key) {
            this(key, Bytes.EMPTY);
        }
    }
}
