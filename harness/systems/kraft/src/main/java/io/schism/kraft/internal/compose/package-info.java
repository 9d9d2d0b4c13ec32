/** Recognizes controllers among the services of a Compose file, and the release in their image. */
@NullMarked
package io.schism.kraft.internal.compose;

import org.jspecify.annotations.NullMarked;
