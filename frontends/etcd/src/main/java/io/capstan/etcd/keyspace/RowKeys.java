package io.capstan.etcd.keyspace;

import io.capstan.core.Bytes;
import io.capstan.core.shard.KeyRange;
import io.capstan.core.wire.WireWriter;
import io.capstan.etcd.message.Keys;
import io.capstan.kernel.program.Deadline;

/// The keys of the keyspace's rows. All lie in one partition, which no split divides.
///
/// | after the prefix | value |
/// | --- | --- |
/// | `a`, lease, key | nothing; the key is attached to the lease |
/// | `d`, key | the row `k` of a deleted key, once it is [archived][History#archive] |
/// | `h`, place | the [Change] at this place of the history |
/// | `k`, key | a copy of the key's newest change |
/// | `l`, lease | its time to live |
/// | `s` | the [State] |
/// | `v`, place, number | a part of a long value |
/// | a [Deadline] named `l`, lease | when the lease expires |
/// | a deadline named `r` | when compacted history is released |
/// | a deadline named `w` | work that is left for another step |
public final class RowKeys {
    static final Bytes PREFIX = Bytes.utf8("etcd-v3/");
    public static final KeyRange ALL = withPrefix(PREFIX);

    public static final Bytes STATE = of('s', Bytes.EMPTY);
    static final Bytes WORK = Deadline.key(PREFIX, Bytes.utf8("w"));
    static final Bytes RELEASE = Deadline.key(PREFIX, Bytes.utf8("r"));
    static final Bytes EXPIRIES = Deadline.key(PREFIX, Bytes.utf8("l"));

    private static final Bytes AFTER_NEWEST = of('k', Bytes.EMPTY).prefixEnd();

    private RowKeys() {}

    static Bytes newest(Bytes key) {
        return of('k', key);
    }

    static KeyRange newest(Keys keys) {
        Bytes until = keys.until();
        return new KeyRange(newest(keys.key()), until.isEmpty() ? AFTER_NEWEST : newest(until));
    }

    static Bytes archived(Bytes key) {
        return of('d', key);
    }

    static KeyRange archived(Keys keys) {
        Bytes until = archived(keys.until());
        return new KeyRange(archived(keys.key()), keys.isUnbounded() ? until.prefixEnd() : until);
    }

    static Bytes history(Place place) {
        return start('h', 16).i64(place.revision()).i64(place.order()).take();
    }

    static KeyRange history(Place from, long untilRevision) {
        return new KeyRange(history(from), history(Place.startOf(untilRevision)));
    }

    static Bytes valuePart(Place place, int number) {
        return start('v', 17).i64(place.revision()).i64(place.order()).u8(number).take();
    }

    static Bytes lease(long id) {
        return start('l', 8).i64(id).take();
    }

    static Bytes expiry(long lease) {
        return EXPIRIES.concat(Bytes.ofLong(lease));
    }

    static Bytes attachment(long lease, Bytes key) {
        return start('a', 8 + key.length()).i64(lease).raw(key).take();
    }

    static Bytes attachedKey(Bytes attachment) {
        return attachment.slice(PREFIX.length() + 1 + Long.BYTES, attachment.length());
    }

    static KeyRange withPrefix(Bytes prefix) {
        return new KeyRange(prefix, prefix.prefixEnd());
    }

    private static Bytes of(char kind, Bytes rest) {
        return start(kind, rest.length()).raw(rest).take();
    }

    private static WireWriter start(char kind, int moreBytes) {
        return new WireWriter(PREFIX.length() + 1 + moreBytes).raw(PREFIX).u8(kind);
    }
}
