package io.distfs.shared;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Marks a type as part of the supported API of the Java client; see
 * docs/guide/java-client.md#supported-api. The mark does not extend to nested types or subtypes.
 *
 * <p>The public and protected signatures of a supported type may name only supported and JDK types.
 * {@code SupportedApiTest} enforces that.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.TYPE)
public @interface Supported {}
