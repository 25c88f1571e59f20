package io.capstan.zookeeper.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.List;

/// A call as its fields. It shares no code with the gateway, so that no mistake cancels out.
record Request(Op type, Fields fields) {
    /// Stands for a text, data or list that is null.
    static final Object NULL = -1;

    /// `answer` has a letter for each field of the answer; see [Transcript].
    enum Op {
        CREATE(1, "t"),
        DELETE(2, ""),
        EXISTS(3, "s"),
        GET_DATA(4, "ts"),
        SET_DATA(5, "s"),
        GET_ACL(6, "as"),
        SET_ACL(7, "s"),
        GET_CHILDREN(8, "l"),
        SYNC(9, "t"),
        GET_CHILDREN2(12, "ls"),
        CHECK(13, ""),
        MULTI(14, "m"),
        CREATE2(15, "ts"),
        CHECK_WATCHES(17, ""),
        REMOVE_WATCHES(18, ""),
        CREATE_CONTAINER(19, "ts"),
        CREATE_TTL(21, "ts"),
        MULTI_READ(22, "m"),
        AUTH(100, ""),
        SET_WATCHES(101, ""),
        GET_EPHEMERALS(103, "l"),
        GET_ALL_CHILDREN_NUMBER(104, "i"),
        SET_WATCHES2(105, ""),
        ADD_WATCH(106, "i"),
        WHO_AM_I(107, "w"),
        CLOSE_SESSION(-11, ""),
        ERROR(-1, "i");

        final int number;
        final String answer;

        Op(int number, String answer) {
            this.number = number;
            this.answer = answer;
        }

        Request with(Object... fields) {
            return new Request(this, Fields.of(fields));
        }

        static Op of(int number) {
            for (Op type : values()) if (type.number == number) return type;
            throw new IllegalArgumentException("no call has the type " + number);
        }
    }

    /// Unlike a list, they have no count before them.
    record Fields(List<?> values) {
        static Fields of(Object... values) {
            return new Fields(List.of(values));
        }

        byte[] frame() {
            var out = new ByteArrayOutputStream();
            write(out, of(0, this));
            return ByteBuffer.wrap(out.toByteArray()).putInt(out.size() - Integer.BYTES).array();
        }

        @Override
        public String toString() {
            return values.toString();
        }
    }

    private static void write(ByteArrayOutputStream out, Object field) {
        switch (field) {
            case Boolean flag -> out.write(flag ? 1 : 0);
            case Integer number -> out.writeBytes(ByteBuffer.allocate(4).putInt(number).array());
            case Long number -> out.writeBytes(ByteBuffer.allocate(8).putLong(number).array());
            case String text -> write(out, text.getBytes(UTF_8));
            case byte[] bytes -> {
                write(out, bytes.length);
                out.writeBytes(bytes);
            }
            case List<?> list -> write(out, Fields.of(list.size(), new Fields(list)));
            case Fields all -> all.values.forEach(each -> write(out, each));
            case Request part -> write(out, Fields.of(part.type.number, false, -1, part.fields));
            default -> throw new IllegalArgumentException("no field: " + field);
        }
    }

    @Override
    public String toString() {
        return type + " " + fields;
    }
}
