package io.capstan.sql.session;

import io.capstan.core.Bytes;
import io.capstan.sql.access.LargeObjectRights;
import io.capstan.sql.access.PastAccess;
import io.capstan.sql.error.SqlErrors;
import io.capstan.sql.error.SqlException;
import io.capstan.sql.error.SqlState;
import io.capstan.sql.function.Arguments;
import io.capstan.sql.function.FunctionBody;
import io.capstan.sql.function.FunctionRegistry;
import io.capstan.sql.layout.LargeObject;
import io.capstan.sql.syntax.SqlPrivilege;
import io.capstan.sql.table.largeobject.LargeObjects;
import io.capstan.sql.table.largeobject.OpenLargeObjects.Descriptor;
import io.capstan.sql.type.ValueLimits;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Function;

/// One call of `lo_open`, `loread` or another function on large objects.
record LargeObjectFunctions(Arguments call, SessionContext context, LargeObjects objects) {
    private static final int WRITE_MODE = 0x20000;
    private static final int READ_MODE = 0x40000;

    static void register(FunctionRegistry registry) {
        writing(registry, "lo_creat(int4) oid", its -> its.create(0).oid());
        writing(registry, "lo_create(oid) oid", its -> its.create(its.call.int8(0)).oid());
        writing(registry, "lo_from_bytea(oid, bytea) oid", LargeObjectFunctions::fromBytes);
        writingByOid(registry, "lo_put(oid, int8, bytea) void", LargeObjectFunctions::put);
        writingByOid(registry, "lo_unlink(oid) int4", LargeObjectFunctions::unlink);
        writing(registry, "lowrite(int4, bytea) int4", LargeObjectFunctions::write);
        writing(registry, "lo_truncate(int4, int4) int4", LargeObjectFunctions::truncate);
        writing(registry, "lo_truncate64(int4, int8) int4", LargeObjectFunctions::truncate);
        reading(registry, "lo_get(oid) bytea", call -> of(call).get(0, Integer.MAX_VALUE));
        reading(
                registry,
                "lo_get(oid, int8, int4) bytea",
                call -> of(call).get(call.int8(1), call.int4(2)));
        reading(registry, "lo_open(oid, int4) int4", call -> of(call).open());
        registry.scalar("lo_close(int4) int4", call -> of(call).close());
        reading(registry, "loread(int4, int4) bytea", call -> of(call).read());
        reading(registry, "lo_lseek(int4, int4, int4) int4", call -> of(call).seek());
        reading(registry, "lo_lseek64(int4, int8, int4) int8", call -> of(call).seek());
        registry.scalar("lo_tell(int4) int4", call -> of(call).descriptor().position());
        registry.scalar("lo_tell64(int4) int8", call -> of(call).descriptor().position());
    }

    private static void reading(
            FunctionRegistry registry, String signature, FunctionBody.Reading body) {
        registry.scalar(signature, body);
    }

    private static void writing(
            FunctionRegistry registry,
            String signature,
            Function<LargeObjectFunctions, Object> work) {
        registry.scalar(signature, (FunctionBody.Writing) call -> work.apply(ofWrite(call)));
    }

    /// These read the object's privileges in the snapshot before they lock it.
    private static void writingByOid(
            FunctionRegistry registry,
            String signature,
            Function<LargeObjectFunctions, Object> work) {
        registry.scalar(
                signature,
                (FunctionBody.Writing & FunctionBody.Reading) call -> work.apply(ofWrite(call)));
    }

    private static LargeObjectFunctions ofWrite(Arguments call) {
        LargeObjectFunctions its = of(call);
        its.context.requireReadWrite(call.call().name() + "()");
        its.context.allowStaging();
        return its;
    }

    private static LargeObjectFunctions of(Arguments call) {
        SessionContext context = SessionFunctions.context(call);

        context.memory().chargeTransaction();
        return new LargeObjectFunctions(call, context, context.largeObjects());
    }

    private LargeObject create(long oid) {
        return objects.create(oid, context.access().identity().role(), context.newRowId());
    }

    private long fromBytes() {
        LargeObject created = create(call.int8(0));
        objects.write(created, 0, (Bytes) call.value(1), created.revision());
        return created.oid();
    }

    private String put() {
        write(
                lock(call.int8(0), object -> require(object, SqlPrivilege.UPDATE)),
                requirePosition(call.int8(1)),
                (Bytes) call.value(2));
        return "";
    }

    private long unlink() {
        objects.remove(lock(call.int8(0), rights()::requireOwner));
        objects.open().closeAllOf(call.int8(0));
        return 1;
    }

    private Bytes get(long offset, int count) {
        LargeObject object = objects.get(call.int8(0));
        require(object, SqlPrivilege.SELECT);

        if (count < 0) throw invalid("requested length cannot be negative");
        return context.view()
                .earlierBytes(objects, object, requirePosition(offset), count)
                .orElseGet(() -> read(object, OptionalLong.empty(), offset, count));
    }

    private long open() {
        int mode = call.int4(1);
        if ((mode & (READ_MODE | WRITE_MODE)) == 0)
            throw invalid("invalid flags for opening a large object: " + mode);
        boolean writes = (mode & WRITE_MODE) != 0;
        LargeObject object = objects.get(call.int8(0));
        require(object, SqlPrivilege.SELECT);
        if (writes) require(object, SqlPrivilege.UPDATE);
        OptionalLong snapshot =
                writes || objects.isLocked(object.oid())
                        ? OptionalLong.empty()
                        : OptionalLong.of(context.transaction().store().exportSnapshot());
        return objects.open().add(new Descriptor(object, snapshot, writes, 0));
    }

    private long close() {
        objects.open().close(call.int4(0));
        return 0;
    }

    private Bytes read() {
        Descriptor from = descriptor();
        LargeObject object = stateOf(from);
        boolean isCurrent =
                from.snapshot().isEmpty()
                        || objects.find(object.oid())
                                .filter(now -> now.revision().equals(object.revision()))
                                .isPresent();
        Bytes data =
                read(
                        object,
                        isCurrent ? OptionalLong.empty() : from.snapshot(),
                        from.position(),
                        Math.max(0, call.int4(1)));
        objects.open().move(call.int4(0), from.position() + data.length());
        return data;
    }

    private Bytes read(LargeObject object, OptionalLong snapshot, long offset, int count) {
        int from = (int) Math.min(offset, object.length());
        int length = Math.min(count, object.length() - from);
        ValueLimits.checkLength(length);
        call.context().reserveValue(length);
        return snapshot.isEmpty()
                ? objects.read(object, from, from + length)
                : objects.readEarlier(object, snapshot.getAsLong(), from, from + length);
    }

    private long write() {
        Bytes data = (Bytes) call.value(1);
        long position = descriptor().position();
        write(lockOpened(), position, data);
        objects.open().move(call.int4(0), position + data.length());
        return data.length();
    }

    private void write(LargeObject object, long position, Bytes data) {
        context.view().beforeChange(objects, object, position, position + data.length());
        if (!data.isEmpty()) objects.write(object, position, data, context.newRowId());
    }

    private long truncate() {
        LargeObject object = lockOpened();
        long length = requirePosition(call.int8(1));
        context.view().beforeChange(objects, object, length, Long.MAX_VALUE);
        objects.truncate(object, length, context.newRowId());
        return 0;
    }

    private long seek() {
        long origin =
                switch (call.int4(2)) {
                    case 0 -> 0;
                    case 1 -> descriptor().position();
                    case 2 -> stateOf(descriptor()).length();
                    default -> throw invalid("invalid whence setting: " + call.int4(2));
                };
        objects.open().move(call.int4(0), requirePosition(origin + call.int8(1)));
        return descriptor().position();
    }

    private Descriptor descriptor() {
        return objects.open().get(call.int4(0));
    }

    private LargeObject stateOf(Descriptor descriptor) {
        return descriptor.snapshot().isPresent()
                ? descriptor.opened()
                : checked(objects.get(descriptor.opened().oid()), SqlPrivilege.SELECT);
    }

    /// `lo_open` has checked the privileges, but another object may have the oid by now.
    private LargeObject checked(LargeObject now, SqlPrivilege privilege) {
        if (!now.access().equals(descriptor().opened().access())) require(now, privilege);
        return now;
    }

    private LargeObject lockOpened() {
        if (descriptor().writes())
            return checked(objects.lock(descriptor().opened().oid()), SqlPrivilege.UPDATE);
        throw SqlErrors.of(
                SqlState.OBJECT_NOT_IN_PREREQUISITE_STATE,
                "large object descriptor %s was not opened for writing",
                call.int4(0));
    }

    private LargeObject lock(long oid, Consumer<LargeObject> check) {
        return rights().lock(oid, check);
    }

    private void require(LargeObject object, SqlPrivilege privilege) {
        // A read of the past needs today's privileges too.
        boolean isPast = context.transaction().readsThePast() && !context.access().isSuperuser();
        rights().require(object, privilege);
        if (isPast)
            rights().requireKept(
                            object,
                            privilege,
                            new PastAccess(context.access(), context.transaction(), false)
                                    .rights());
        if (isPast)
            objects.newest(object.oid())
                    .ifPresentOrElse(
                            today -> rights().require(today, privilege),
                            () -> rights().requireOwner(object));
    }

    private LargeObjectRights rights() {
        return new LargeObjectRights(objects, context.access());
    }

    private static long requirePosition(long position) {
        if (position >= 0 && position <= LargeObject.MAX_BYTES) return position;
        throw invalid(
                "invalid large object position: "
                        + position
                        + " is not between 0 and "
                        + LargeObject.MAX_BYTES);
    }

    private static SqlException invalid(String message) {
        return new SqlException(SqlState.INVALID_PARAMETER_VALUE, message);
    }
}
