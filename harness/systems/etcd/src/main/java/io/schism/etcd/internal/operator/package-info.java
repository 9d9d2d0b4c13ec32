/** The faults that only etcd has, and the check of what its operators rely on. */
@NullMarked
package io.schism.etcd.internal.operator;

import org.jspecify.annotations.NullMarked;
