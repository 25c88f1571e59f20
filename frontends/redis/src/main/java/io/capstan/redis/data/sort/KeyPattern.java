package io.capstan.redis.data.sort;

import io.capstan.core.Bytes;
import io.capstan.redis.data.NumberedMembers;
import io.capstan.redis.data.string.StringValue;
import io.capstan.redis.resp.Texts;
import io.capstan.redis.store.Database;
import io.capstan.redis.store.Type;
import io.capstan.redis.store.Value;
import org.jspecify.annotations.Nullable;

/// The operand of `BY` or `GET`: `weight_*` names a string for each element, `user_*->age` a field
/// of a hash, and `#` the element itself.
final class KeyPattern {
    private final Bytes pattern;
    private final int star;
    private final int keyEnd;

    KeyPattern(Bytes pattern) {
        this.pattern = pattern;
        String text = Texts.of(pattern);
        star = text.indexOf('*');
        int arrow = text.indexOf("->", star + 1);
        keyEnd = arrow < 0 || arrow + 2 == text.length() ? text.length() : arrow;
    }

    boolean hasStar() {
        return star >= 0;
    }

    /// Null if the key or field is absent, or the key has another type.
    @Nullable Bytes lookUp(Database database, Bytes element) {
        database.spend(4 + (pattern.length() + element.length()) / 32);
        if (!hasStar()) return pattern.length() == 1 && pattern.at(0) == '#' ? element : null;
        Value value =
                database.find(
                        pattern.slice(0, star)
                                .concat(element)
                                .concat(pattern.slice(star + 1, keyEnd)));
        boolean hasField = keyEnd < pattern.length();
        if (value == null || value.type() != (hasField ? Type.HASH : Type.STRING)) return null;
        return hasField
                ? new NumberedMembers(value).get(pattern.slice(keyEnd + 2, pattern.length()))
                : new StringValue(database, value).read();
    }
}
