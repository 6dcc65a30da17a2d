package io.matriarch.protocol.value;

import io.soabase.recordbuilder.core.RecordBuilder;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Generates the copy methods of a record {@code R}, which gets them by implementing {@code RBuilder.With}.
 *
 * <p>{@code withX(x)} changes one component. {@code with().x(x).y(y).build()} changes several, and runs the
 * constructor's checks once.
 */
@RecordBuilder.Template(
        options =
                @RecordBuilder.Options(
                        addStaticBuilder = false,
                        enableGetters = false,
                        emptyDefaultForOptional = false))
@Retention(RetentionPolicy.CLASS)
@Target(ElementType.TYPE)
public @interface Withers {}
