package io.matriarch.protocol.value;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * A type of the HTTP API. The first paragraph of its Javadoc and its {@code @param} tags are published as descriptions.
 *
 * <p>A type without it is taken for a part of the replayed cluster state, whose structure is published without any prose.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Schema {

    /** Its name in {@code openapi.json} and in the console. A released name stays. */
    String value();

    /** Whether its JSON has more fields than the record. */
    boolean open() default false;
}
