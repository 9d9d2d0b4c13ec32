/**
 * The only code that uses Kafka's classes. It is defined again for each release under test, so other packages reach it
 * only through their own interfaces.
 */
@NullMarked
package io.schism.kraft.internal.binding;

import org.jspecify.annotations.NullMarked;
