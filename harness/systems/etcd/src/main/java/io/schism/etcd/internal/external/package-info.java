/** Tests a running cluster that has other users. */
@NullMarked
package io.schism.etcd.internal.external;

import org.jspecify.annotations.NullMarked;
