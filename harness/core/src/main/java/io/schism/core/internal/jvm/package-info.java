/** Watches the harness's own JVM. */
@NullMarked
package io.schism.core.internal.jvm;

import org.jspecify.annotations.NullMarked;
