package io.matriarch.protocol.value;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/** Marks a time, or a record with all its times, that does not simply move with a corrected clock. A replay depends on these marks. */
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.RECORD_COMPONENT})
public @interface OnClockCorrection {

    Rule value();

    enum Rule {
        /** A date that a user has chosen, a time of another host, or one that serves as an identifier. */
        STAYS,
        /** A time in the future, which may date from before the clock was fast. Only for a component. */
        NEVER_MOVES_BACK
    }
}
