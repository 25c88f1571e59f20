package io.capstan.etcd.message;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// Where a component of a message departs from the rules of [Schema].
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface Field {
    /// The field's number, if it is not the previous one plus one.
    int number() default 0;

    /// The name in JSON, if it is not the component's in snake case.
    String name() default "";

    boolean unsigned() default false;
}
