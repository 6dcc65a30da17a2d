package io.matriarch.protocol.value;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** The words that a string may be. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.RECORD_COMPONENT)
public @interface OneOf {

    String[] value() default {};

    /** Enums whose constants are words too, {@code REMOVE_WITH_DATA} as {@code remove-with-data}. */
    Class<? extends Enum<?>>[] constantsOf() default {};
}
