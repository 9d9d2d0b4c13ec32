/**
 * Builds container images from locally installed programs, so that no registry is needed. See
 * {@link io.schism.harness.environment.docker.image.LocalImages}.
 */
@NullMarked
package io.schism.harness.environment.docker.image;

import org.jspecify.annotations.NullMarked;
