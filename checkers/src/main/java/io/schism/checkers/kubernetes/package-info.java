/** Checks the storage guarantees that Kubernetes relies on; see {@link io.schism.checkers.kubernetes.ApiObjects}. */
@NullMarked
package io.schism.checkers.kubernetes;

import org.jspecify.annotations.NullMarked;
