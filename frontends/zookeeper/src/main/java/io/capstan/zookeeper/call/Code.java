package io.capstan.zookeeper.call;

import io.capstan.core.wire.MalformedDataException;
import io.capstan.core.wire.WireReader;
import io.capstan.core.wire.WireWriter;
import java.util.List;

/// ZooKeeper's error codes.
public enum Code {
    OK(0),
    SYSTEM_ERROR(-1),
    RUNTIME_INCONSISTENCY(-2),
    CONNECTION_LOSS(-4),
    MARSHALLING_ERROR(-5),
    UNIMPLEMENTED(-6),
    BAD_ARGUMENTS(-8),
    NO_NODE(-101),
    NO_AUTH(-102),
    BAD_VERSION(-103),
    NO_CHILDREN_FOR_EPHEMERALS(-108),
    NODE_EXISTS(-110),
    NOT_EMPTY(-111),
    SESSION_EXPIRED(-112),
    INVALID_ACL(-114),
    AUTH_FAILED(-115),
    SESSION_MOVED(-118),
    NO_WATCHER(-121),
    RECONFIG_DISABLED(-123);

    /// Ends a step with its code.
    public static final class Rejection extends RuntimeException {
        private static final long serialVersionUID = 1L;
        public final Code code;

        private Rejection(Code code) {
            super(code.name(), null, false, false);
            this.code = code;
        }
    }

    private static final List<Code> ALL = List.of(values());

    public final int number;

    Code(int number) {
        this.number = number;
    }

    public static Code of(int number) {
        for (Code code : ALL) if (code.number == number) return code;
        throw new MalformedDataException("unknown error code " + number);
    }

    public Rejection rejection() {
        return new Rejection(this);
    }

    static Code read(WireReader in) {
        return of(-in.u8());
    }

    WireWriter write(WireWriter out) {
        return out.u8(-number);
    }
}
