package io.schism.lockstep.spi.process;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a public static method that the {@link CallRewriter} calls instead of the JDK's method of the same name and
 * parameters. For an instance method, its first parameter is the receiver.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@interface Replaces {
    /** Returns the class of a static method, or {@code void} for an instance method. */
    Class<?> value() default void.class;
}
