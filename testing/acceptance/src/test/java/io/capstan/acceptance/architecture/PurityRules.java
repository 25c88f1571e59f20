package io.capstan.acceptance.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.describe;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget.CodeUnitAccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.lang.ArchCondition;
import com.tngtech.archunit.lang.ConditionEvents;
import com.tngtech.archunit.lang.SimpleConditionEvent;
import java.util.Collection;
import java.util.List;
import java.util.Map;

/// The calls that pure code must not make: those that read the environment, and those whose result
/// has an order or format that differs between runs, machines or locales.
final class PurityRules {
    /// A method of `owner`, or of a subtype if it is not static, that pure code must not call.
    /// Overloads with at least `allowedFrom` parameters are allowed: they take a seed, a locale or
    /// a map.
    private record BannedCall(Class<?> owner, String method, int allowedFrom, String instead) {
        boolean forbids(JavaAccess<?> access) {
            return access.getTarget() instanceof CodeUnitAccessTarget called
                    && called.getName().equals(method)
                    && called.getRawParameterTypes().size() < allowedFrom
                    && isOwner(called.getOwner());
        }

        /// An `EnumSet` has the order of its constants.
        private boolean isOwner(JavaClass called) {
            if (called.isEquivalentTo(java.util.EnumSet.class)) return false;
            return method.equals("<init>")
                    ? called.isEquivalentTo(owner)
                    : called.isAssignableTo(owner);
        }

        String message(JavaAccess<?> access) {
            return owner.getSimpleName()
                    + "."
                    + method
                    + ": "
                    + instead
                    + " ("
                    + access.getDescription()
                    + ")";
        }
    }

    private static final int NEVER = Integer.MAX_VALUE;
    private static final String HASH_ORDER =
            "its order is not ours; use TreeMap, TreeSet, LinkedHashMap, LinkedHashSet or List";
    private static final String TIME = "time comes in with the input";
    private static final String RANDOMNESS = "chance comes from the seeded stream";
    private static final String LOCALE = "it follows the locale of the machine; give Locale.ROOT";
    private static final String CHARSET = "it follows the charset of the machine; give UTF_8";

    private static final List<BannedCall> BANS =
            List.of(
                    new BannedCall(java.util.HashMap.class, "<init>", NEVER, HASH_ORDER),
                    new BannedCall(java.util.HashMap.class, "newHashMap", NEVER, HASH_ORDER),
                    new BannedCall(java.util.HashSet.class, "<init>", NEVER, HASH_ORDER),
                    new BannedCall(java.util.HashSet.class, "newHashSet", NEVER, HASH_ORDER),
                    new BannedCall(java.util.Hashtable.class, "<init>", NEVER, HASH_ORDER),
                    new BannedCall(java.util.IdentityHashMap.class, "<init>", NEVER, HASH_ORDER),
                    new BannedCall(java.util.WeakHashMap.class, "<init>", NEVER, HASH_ORDER),
                    new BannedCall(java.util.Set.class, "of", NEVER, HASH_ORDER),
                    new BannedCall(java.util.Set.class, "copyOf", NEVER, HASH_ORDER),
                    new BannedCall(Map.class, "of", NEVER, HASH_ORDER),
                    new BannedCall(Map.class, "ofEntries", NEVER, HASH_ORDER),
                    new BannedCall(Map.class, "copyOf", NEVER, HASH_ORDER),
                    new BannedCall(java.util.stream.Collectors.class, "toSet", NEVER, HASH_ORDER),
                    new BannedCall(
                            java.util.stream.Collectors.class,
                            "toUnmodifiableSet",
                            NEVER,
                            HASH_ORDER),
                    new BannedCall(
                            java.util.stream.Collectors.class,
                            "toUnmodifiableMap",
                            NEVER,
                            HASH_ORDER),
                    new BannedCall(java.util.stream.Collectors.class, "toMap", 4, HASH_ORDER),
                    new BannedCall(java.util.stream.Collectors.class, "groupingBy", 3, HASH_ORDER),
                    new BannedCall(
                            java.util.stream.BaseStream.class,
                            "parallel",
                            NEVER,
                            "one owner, one thread"),
                    new BannedCall(
                            Collection.class, "parallelStream", NEVER, "one owner, one thread"),
                    new BannedCall(System.class, "nanoTime", NEVER, TIME),
                    new BannedCall(System.class, "currentTimeMillis", NEVER, TIME),
                    new BannedCall(java.time.Instant.class, "now", NEVER, TIME),
                    new BannedCall(java.time.LocalDate.class, "now", NEVER, TIME),
                    new BannedCall(java.time.LocalDateTime.class, "now", NEVER, TIME),
                    new BannedCall(java.time.ZonedDateTime.class, "now", NEVER, TIME),
                    new BannedCall(java.time.ZoneId.class, "systemDefault", NEVER, TIME),
                    new BannedCall(Math.class, "random", NEVER, RANDOMNESS),
                    new BannedCall(StrictMath.class, "random", NEVER, RANDOMNESS),
                    new BannedCall(java.util.Random.class, "<init>", 1, RANDOMNESS),
                    new BannedCall(java.util.SplittableRandom.class, "<init>", 1, RANDOMNESS),
                    new BannedCall(
                            java.util.random.RandomGenerator.class,
                            "getDefault",
                            NEVER,
                            RANDOMNESS),
                    new BannedCall(java.security.SecureRandom.class, "<init>", NEVER, RANDOMNESS),
                    new BannedCall(java.util.UUID.class, "randomUUID", NEVER, RANDOMNESS),
                    new BannedCall(java.util.Collections.class, "shuffle", 2, RANDOMNESS),
                    new BannedCall(System.class, "identityHashCode", NEVER, "an address is chance"),
                    new BannedCall(
                            System.class, "getenv", NEVER, "settings come in with the input"),
                    new BannedCall(
                            System.class, "getProperty", NEVER, "settings come in with the input"),
                    new BannedCall(System.class, "exit", NEVER, "only the command ends a process"),
                    new BannedCall(String.class, "formatted", NEVER, LOCALE),
                    new BannedCall(String.class, "toLowerCase", 1, LOCALE),
                    new BannedCall(String.class, "toUpperCase", 1, LOCALE),
                    new BannedCall(String.class, "format", 3, LOCALE),
                    new BannedCall(String.class, "getBytes", 1, CHARSET));

    private PurityRules() {}

    static ArchCondition<JavaClass> makeNoBannedCalls() {
        return new ArchCondition<>("avoid what differs from run to run") {
            @Override
            public void check(JavaClass pure, ConditionEvents events) {
                for (JavaAccess<?> access : pure.getAccessesFromSelf()) {
                    for (BannedCall ban : BANS) {
                        if (ban.forbids(access)) {
                            events.add(SimpleConditionEvent.violated(access, ban.message(access)));
                        }
                    }
                }
            }
        };
    }

    /// Types of `java.lang`, `java.time` and others that stand for threads, processes or wall
    /// clocks.
    static DescribedPredicate<JavaClass> environmentTypes() {
        var world =
                List.of(
                        Thread.class.getName(),
                        ThreadLocal.class.getName(),
                        Runtime.class.getName(),
                        Process.class.getName(),
                        ProcessBuilder.class.getName(),
                        java.util.Timer.class.getName(),
                        java.util.Scanner.class.getName(),
                        java.time.Clock.class.getName());
        return describe("the world", type -> world.contains(type.getName()));
    }

    static DescribedPredicate<JavaClass> primitivesAndArrays() {
        return describe("primitives and arrays", type -> type.isPrimitive() || type.isArray());
    }

    /// A final field with a mutable object is still shared state. Arrays are allowed: there is no
    /// better form for constant tables.
    static ArchCondition<JavaField> haveNoMutableType() {
        var mutable =
                List.of(
                        java.util.AbstractMap.class,
                        java.util.AbstractCollection.class,
                        StringBuilder.class,
                        java.util.Random.class);
        return new ArchCondition<>("have no mutable type") {
            @Override
            public void check(JavaField field, ConditionEvents events) {
                if (mutable.stream().anyMatch(type -> field.getRawType().isAssignableTo(type))) {
                    events.add(
                            SimpleConditionEvent.violated(
                                    field, field.getDescription() + " is mutable"));
                }
            }
        };
    }
}
