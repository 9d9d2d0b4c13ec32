/**
 * Builds container images from published ones, or from local programs where no registry is reachable. See
 * {@link io.schism.docker.internal.image.LocalImages}.
 */
@NullMarked
package io.schism.docker.internal.image;

import org.jspecify.annotations.NullMarked;
