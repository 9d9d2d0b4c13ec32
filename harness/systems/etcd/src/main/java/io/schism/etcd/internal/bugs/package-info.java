/** What the known bugs of etcd, jetcd and compatible servers need beyond their entries. */
@NullMarked
package io.schism.etcd.internal.bugs;

import org.jspecify.annotations.NullMarked;
